// The fields of the forms in which somebody chooses a password.

import { useEffect, useState } from "preact/hooks";
import { PASSWORD_LENGTH_MIN, proposePassword } from "#api/client/passwords";
import type { Fields } from "../forms/forms.tsx";
import { NAME_LENGTH_MAX } from "../forms/name-length.ts";
import { focusOnOpen, SmallButton } from "../parts/controls.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";

export function NameField({ name }: { readonly name?: string | undefined }) {
  return (
    <label>
      {useLocale().t("name")}
      <input
        ref={focusOnOpen}
        name="username"
        autocomplete="username"
        defaultValue={name}
        maxLength={NAME_LENGTH_MAX}
        pattern=".*\S.*"
        required
      />
    </label>
  );
}

/** Proposes six words. The field hides its text, so that password managers save it. */
export function NewPassword() {
  const t = useTexts("access");
  const [proposed, setProposed] = useState("");
  const [typed, setTyped] = useState<string>();
  const [isShown, setShown] = useState(false);
  useEffect(() => void proposePassword().then(setProposed), []);
  return (
    <>
      <label>
        {t("newPassword")}
        <input
          name="password"
          type="password"
          autocomplete="new-password"
          value={typed ?? proposed}
          onInput={(event) => setTyped(event.currentTarget.value)}
          required
        />
      </label>
      <input name="proposed" type="hidden" value={proposed} />
      {typed === undefined || isShown ? (
        <code class="secret">{typed ?? proposed}</code>
      ) : (
        <SmallButton onClick={() => setShown(true)}>{t("showPassword")}</SmallButton>
      )}
      <p class="muted">{t("passwordHelp", { length: PASSWORD_LENGTH_MIN })}</p>
    </>
  );
}

/** Whether the form must refuse its `NewPassword`. The proposed words need no estimator. */
export async function isGuessable({
  username = "",
  password = "",
  proposed,
}: Fields): Promise<boolean> {
  if (proposed && password === proposed) return false;
  const { isStrongPassword } = await import("#api/client/password-strength");
  return !isStrongPassword(password, username);
}
