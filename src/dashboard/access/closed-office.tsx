// The screen that replaces every view while the user isn't allowed to see the office. It offers to
// sign in.

import type { RenderableProps } from "preact";
import { askToSignIn } from "../connection/credential.ts";
import type { User } from "../connection/user.ts";
import { MANUAL_HREF } from "../parts/help-pages.ts";
import { Icon } from "../parts/icon.tsx";
import { useTexts } from "../texts/locale.ts";

export function ClosedOffice({ user, children }: RenderableProps<{ readonly user: User }>) {
  const t = useTexts("common");
  return (
    <div class="surface closed-office">
      <h1>
        <Icon name="logo" /> Watercooler
      </h1>
      <h2>{t("closedOffice.title")}</h2>
      <p>{t("closedOffice.getLink")}</p>
      {user.you.kind === "stranger" && <p class="muted">{t("closedOffice.otherNetwork")}</p>}
      <button type="button" onClick={askToSignIn}>
        {t("closedOffice.signIn")}
      </button>
      {children}
      <p>
        <a href={MANUAL_HREF}>{t("help.open")}</a>
      </p>
    </div>
  );
}
