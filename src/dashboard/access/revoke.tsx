// The dialog that asks for confirmation, and then revokes an API token or a join code.

import { send } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { useTexts } from "../texts/locale.ts";

interface Props {
  readonly title: string;
  /** Explains what happens afterwards. */
  readonly help: string;
  /** The API path of the token or the join code. */
  readonly path: string;
  close(): void;
}

export function RevokeDialog({ title, help, path, close }: Props) {
  const t = useTexts("access");
  const submit = async () => {
    const result = await send("DELETE", path);
    if (result.ok) close();
    return result;
  };

  return (
    <Dialog title={title} close={close}>
      <Form button={t("revoke")} submit={submit} cancel={close}>
        <p>{help}</p>
      </Form>
    </Dialog>
  );
}
