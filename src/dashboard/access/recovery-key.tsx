import { useState } from "preact/hooks";
import { administer } from "../connection/requests.ts";
import type { User } from "../connection/user.ts";
import { Form } from "../forms/forms.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

/** Shows the owner the recovery key, until she confirms that she has saved it. */
export function RecoveryKey({ user }: { readonly user: User }) {
  const t = useTexts("access");
  const [text, setText] = useState("");
  if (user.recovery_key === "saved") return <p class="state">✓ {t("keyIsSaved")}</p>;
  if (text === "" || !user.you.is_owner) {
    const show = () =>
      administer((session, client) => client.fetchRecoveryKey(session).then(setText));
    return (
      <Form button={t("showKey")} submit={show}>
        <p>{t("keyIsUnsaved")}</p>
      </Form>
    );
  }
  const confirm = () => administer((session, client) => client.confirmRecoveryKey(session));
  return (
    <Form button={t("deleteKey")} submit={confirm}>
      <div class="printed">
        <h3>Watercooler: {t("titles.recovery-key")}</h3>
        <code class="secret">{text}</code>
        <p>{t("keyOnPaper")}</p>
      </div>
      <SmallButton onClick={() => print()}>{t("print")}</SmallButton>
      <label class="tick">
        <input type="checkbox" required /> {t("haveSaved")}
      </label>
    </Form>
  );
}
