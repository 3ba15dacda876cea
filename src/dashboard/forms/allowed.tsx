// Hides the controls that the user isn't allowed to use, and explains how to get access instead.

import type { ComponentChildren } from "preact";
import { askToSignIn, isSignedIn } from "../connection/credential.ts";
import { may, type Right, useUser } from "../connection/user.ts";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

interface Props {
  readonly to: Right;
  readonly children: ComponentChildren;
}

/** Shows its children if the user has the right, and otherwise a note on how to get it. */
export function Allowed({ to, children }: Props) {
  return may(useUser(), to) ? children : <HowToGetPermission to={to} />;
}

/** Shows a sign-in button after an error message, if that message asks the user to sign in. */
export function SignInAfter({ error }: { readonly error: string | undefined }) {
  const t = useTexts("common");
  if (error !== t("signInFirst") || isSignedIn()) return null;
  return <SmallButton onClick={askToSignIn}>{t("signIn")}</SmallButton>;
}

/** Explains who has a right. It offers to sign in, because the user may be an administrator. */
export function HowToGetPermission({ to }: { readonly to: Right }) {
  const t = useTexts("common");
  const user = useUser();
  if (user === undefined) return null;

  // `user.visitors` is the role that the office gives to anyone on its network. A "stranger" is
  // outside that network, and would only have to join it to get the right "use".
  const onlyNeedsOfficeNetwork =
    to === "use" && user.visitors === "use" && user.visitor.kind === "stranger";
  return <SignInNote text={onlyNeedsOfficeNetwork ? t("joinOfficeNetwork") : t(`whoMay.${to}`)} />;
}

/** Shows a note about missing rights, followed by a sign-in button. */
export function SignInNote({ text }: { readonly text: string }) {
  const t = useTexts("common");
  return (
    <p class="muted how-to">
      {text} <SmallButton onClick={askToSignIn}>{t("signIn")}</SmallButton>
    </p>
  );
}
