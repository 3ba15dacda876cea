import type { RenderableProps } from "preact";
import { contactWarning } from "#api/client/out-of-contact";
import type { Catalogues } from "#base/language/catalogues";
import { useScrollTo } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { forgetLink } from "../connection/own-key.ts";
import { useUser } from "../connection/user.ts";
import { Allowed } from "../forms/allowed.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";
import { Administrators } from "./administrators.tsx";
import { JoinCodes } from "./join-codes.tsx";
import { Links } from "./links.tsx";
import { Log } from "./log.tsx";
import { RecoveryKey } from "./recovery-key.tsx";

interface Props {
  readonly office: LiveOffice;
  /** The section to scroll to. */
  readonly part: string;
}

/** The page for rights in the office, with the log. Its children are the settings for visitors. */
export function AccessPage({ office, part, children }: RenderableProps<Props>) {
  const t = useTexts("access");
  const user = useUser();
  const warning = contactWarning(office.nodes.values(), useLocale().settings.language);
  useScrollTo(part);
  if (user === undefined) return null;
  const { kind, name, role } = user.you;
  return (
    <div class="access">
      {kind === "link" && (
        <p>
          {t("usesLink", { name: name ?? "" })}{" "}
          <SmallButton onClick={forgetLink}>{t("forgetLink")}</SmallButton>
        </p>
      )}
      <Section id="administrators">
        <Administrators key={role} user={user} warning={warning} />
      </Section>
      <Allowed to="administer">
        <Section id="links">
          <Links office={office} warning={warning} />
        </Section>
        <Section id="join-codes">
          <JoinCodes />
        </Section>
        {warning && <p class="note poor">{warning}</p>}
        {children}
        <Section id="recovery-key">
          <RecoveryKey user={user} />
        </Section>
        <Section id="log">
          <Log office={office} />
        </Section>
      </Allowed>
    </div>
  );
}

function Section({ id, children }: RenderableProps<{ id: keyof Catalogues["access"]["titles"] }>) {
  const t = useTexts("access");
  return (
    <section class="panel" aria-labelledby={id}>
      <h3 id={id}>{t(`titles.${id}`)}</h3>
      <p class="muted">{t(`helps.${id}`)}</p>
      {children}
    </section>
  );
}
