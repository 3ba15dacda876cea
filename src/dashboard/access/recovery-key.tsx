import { useState } from "preact/hooks";
import { administer } from "../connection/requests.ts";
import type { User } from "../connection/user.ts";
import { Form, useAccessTexts } from "../forms/forms.tsx";
import { SmallButton } from "../parts/controls.tsx";

/** Shows the owner the recovery key, until she confirms that she has saved it. */
export function RecoveryKey({ user }: { readonly user: User }) {
  const words = useAccessTexts();
  const [text, setText] = useState("");
  if (user.recovery_key === "saved") return <p class="state">✓ {words.keyIsSaved}</p>;
  if (text === "" || !user.you.is_owner) {
    const show = () =>
      administer((session, client) => client.fetchRecoveryKey(session).then(setText));
    return (
      <Form button={words.showKey} submit={show}>
        <p>{words.keyIsUnsaved}</p>
      </Form>
    );
  }
  const confirm = () => administer((session, client) => client.confirmRecoveryKey(session));
  return (
    <Form button={words.deleteKey} submit={confirm}>
      <div class="printed">
        <h3>Watercooler: {words.titles["recovery-key"]}</h3>
        <code class="secret">{text}</code>
        <p>{words.keyOnPaper}</p>
      </div>
      <SmallButton onClick={() => print()}>{words.print}</SmallButton>
      <label class="tick">
        <input type="checkbox" required /> {words.haveSaved}
      </label>
    </Form>
  );
}
