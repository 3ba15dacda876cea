import { useState } from "preact/hooks";
import type { JoinCodeDocument } from "#trust/members/schemas";
import { ADD_PI_HREF, piHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { send } from "../connection/requests.ts";
import { Choice, Copyable, type Fields, Form, useDocument } from "../forms/forms.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";
import { expiryAfter } from "./expiry.ts";
import { InstallLine } from "./install-line.tsx";
import { RowText, useRows } from "./rows.tsx";

const USES = [1, 5, 20, 200];
const DAYS = [1, 7, 30];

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

  const create = async ({ uses, days }: Fields) => {
    const body = { uses: Number(uses), expires_at: await expiryAfter(Number(days)) };
    const result = await send<{ code: string }>("POST", "/v1/join-codes", body);
    if (result.ok) setCode(result.document.code);
    return result;
  };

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
          label={t("expires")}
          name="days"
          options={DAYS.map((days) => [`${days}`, t("inDays", { count: days })])}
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

/** The join codes and their use. The codes themselves are stored nowhere. */
export function JoinCodes() {
  const tCommon = useTexts("common");
  const t = useTexts("access");
  const rows = useRows();
  const codes = useDocument<JoinCodeDocument[]>("/v1/join-codes") ?? [];
  return (
    <>
      <ul class="rows">
        {codes.map((code) => (
          <li key={code.id}>
            <RowText row={rows.joinCode(code)} />
            {code.state === "open" && (
              <Form
                button={t("revoke")}
                question={t("revokeCode")}
                submit={() => send("DELETE", `/v1/join-codes/${code.id}`)}
              />
            )}
          </li>
        ))}
      </ul>
      <a href={ADD_PI_HREF}>{tCommon("addPi")}</a>
    </>
  );
}
