import type { RenderableProps } from "preact";
import type { LiveOffice } from "../connection/office.ts";
import { forgetLink } from "../connection/own-key.ts";
import { savePatch } from "../settings/office-settings-view.tsx";
import { SmallButton } from "../shell/controls.tsx";
import { useScrollTo } from "../shell/route.ts";
import type { AccessTexts } from "../texts/access-english.ts";
import { useLocale } from "../texts/locale.ts";
import { Administrators } from "./administrators.tsx";
import { Allowed } from "./allowed.tsx";
import { type Fields, Form, useAccessTexts } from "./forms.tsx";
import { JoinCodes } from "./join-codes.tsx";
import { Links } from "./links.tsx";
import { Log } from "./log.tsx";
import { RecoveryKey } from "./recovery-key.tsx";
import { type User, useUser } from "./user.ts";

/** The page for rights in the office, with the log. `part` is the section to scroll to. */
export function AccessPage({ office, part }: { office: LiveOffice; part: string }) {
  const words = useAccessTexts();
  const user = useUser();
  useScrollTo(part);
  if (user === undefined) return null;
  const { kind, name, role } = user.you;
  return (
    <div class="access">
      {kind === "link" && (
        <p>
          {words.usesLink(name ?? "")}{" "}
          <SmallButton onClick={forgetLink}>{words.forgetLink}</SmallButton>
        </p>
      )}
      <Section id="administrators">
        <Administrators key={role} office={office} user={user} />
      </Section>
      <Allowed to="administer">
        <Section id="links">
          <Links office={office} />
        </Section>
        <Section id="join-codes">
          <JoinCodes />
        </Section>
        <Section id="visitors">
          <Visitors user={user} />
        </Section>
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

function Section({ id, children }: RenderableProps<{ id: keyof AccessTexts["titles"] }>) {
  const { titles, helps } = useAccessTexts();
  return (
    <section class="panel" aria-labelledby={id}>
      <h2 id={id}>{titles[id]}</h2>
      <p class="muted">{helps[id]}</p>
      {children}
    </section>
  );
}

function Visitors({ user }: { readonly user: User }) {
  const words = useAccessTexts();
  const save = ({ visitors }: Fields) => savePatch({ access: { visitors } });
  return (
    <Form button={useLocale().texts.save} submit={save} success={words.saved}>
      {Object.entries(words.visitors).map(([value, text]) => (
        <label key={value} class="tick">
          <input
            type="radio"
            name="visitors"
            value={value}
            defaultChecked={value === user.visitors}
          />{" "}
          {text}
        </label>
      ))}
    </Form>
  );
}
