import { useState } from "preact/hooks";
import { DAY_MS } from "#base/time/time";
import { codeRevocation, dependantsOf, newJoinCode, removeLeftOut } from "#trust/members/changes";
import type { JoinCodeDocument, MemberDocument } from "#trust/members/schemas";
import { ADD_PI_HREF, piHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { administer } from "../connection/requests.ts";
import { Choice, Copyable, type Fields, Form, useDocument } from "../forms/forms.tsx";
import { authorName } from "../texts/author-name.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { InstallLine } from "./install-line.tsx";
import { StayingPis } from "./staying-pis.tsx";

const USES = [1, 5, 20, 200];
const DAYS = [1, 7, 30];
const SECRET_BYTES = 16;

export function AddPiPage({ office }: { readonly office: LiveOffice }) {
  return (
    <section class="panel" aria-labelledby="add-pi-title">
      <h2 id="add-pi-title">{useLocale().t("addPi")}</h2>
      <AddPi office={office} />
    </section>
  );
}

/** Makes a join code, shows the line to paste on a new Pi, and then the Pis that arrive. */
export function AddPi({ office }: { readonly office: LiveOffice }) {
  const t = useTexts("access");
  const [code, setCode] = useState("");
  const [known] = useState(office.nodes);
  const arrived = [...office.nodes.values()].filter(({ id }) => !known.has(id));
  const create = ({ uses, days }: Fields) =>
    administer(async (session, client) => {
      const endsMs = await client.endAfter(session, Number(days) * DAY_MS);
      const secret = crypto.getRandomValues(new Uint8Array(SECRET_BYTES));
      const made = newJoinCode({ office: session.office, uses: Number(uses), endsMs }, secret);
      await client.change(session, [made.change]);
      setCode(made.code);
    });
  if (code === "") {
    return (
      <Form button={t("createCode")} submit={create}>
        <p class="muted">{t("addPiHelp")}</p>
        <Choice
          label={t("uses")}
          name="uses"
          options={USES.map((uses) => [`${uses}`, `${uses}`])}
        />
        <Choice
          label={t("validFor")}
          name="days"
          options={DAYS.map((days) => [`${days}`, t("days", { count: days })])}
        />
      </Form>
    );
  }
  return (
    <>
      <InstallLine office={office} code={code} />
      <p class="muted">{t("installedAlready")}</p>
      <Copyable text={`sudo watercooler join ${code}`} />
      <div role="status">
        {arrived.length === 0 && <p class="muted">{t("waitingForPi")}</p>}
        {arrived.map(({ id, name }) => (
          <p key={id} class="state">
            ✓ <a href={piHref(id)}>{name}</a> {t("hasJoined")}
          </p>
        ))}
      </div>
    </>
  );
}

/** The join codes that were made. The codes themselves are stored nowhere. */
export function JoinCodes() {
  const { format } = useLocale();
  const tCommon = useTexts("common");
  const t = useTexts("access");
  const [asked, setAsked] = useState<{ key: string; members: readonly MemberDocument[] }>();

  const revoke = (key: string, members: readonly MemberDocument[], keep: readonly string[]) =>
    administer(async (session, client) => {
      const { changes, leftOut } = codeRevocation(members, key, { signer: session.key.id, keep });
      await client.change(session, changes);
      const remaining = await removeLeftOut(leftOut, (part) => client.change(session, part));
      if (remaining.length > 0) alert(tCommon("leftOutRemain"));
      setAsked(undefined);
    });
  const begin = async (key: string) => {
    const found = await administer(({ send }) => send("GET", "/v1/members"));
    if (!found.ok) return found;

    const members = found.document as readonly MemberDocument[];
    const { pis, unseen } = dependantsOf(members, key);
    if (pis.length + unseen.length === 0) return revoke(key, members, []);
    setAsked({ key, members });
    return found;
  };

  return (
    <>
      <ul class="rows">
        {useDocument<JoinCodeDocument[]>("/v1/join-codes")?.map(
          ({ key, uses, used, ends, by, state }) => (
            <li key={key}>
              <span>
                <b>{t("usedBy", { used, uses })}</b>
                <small>
                  {state === "open"
                    ? t("until", { date: format.date(ends) })
                    : t(`codeStates.${state}`)}
                  {` · ${t("madeBy", { name: authorName(by, tCommon) })}`}
                </small>
                {used > uses && <small>{t("overused")}</small>}
              </span>
              {state !== "revoked" && asked?.key !== key && (
                <Form button={t("revoke")} question={t("revokeCode")} submit={() => begin(key)} />
              )}
            </li>
          ),
        )}
      </ul>
      {asked ? (
        <StayingPis
          key={asked.key}
          dependants={dependantsOf(asked.members, asked.key)}
          button={t("revoke")}
          submit={(keep) => revoke(asked.key, asked.members, keep)}
          cancel={() => setAsked(undefined)}
        />
      ) : (
        <a href={ADD_PI_HREF}>{tCommon("addPi")}</a>
      )}
    </>
  );
}
