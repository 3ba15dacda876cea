// Lets administrators give up on a plug or valve that Watercooler couldn't release.

import { useState } from "preact/hooks";
import { isOfType } from "#base/problems/fault";
import type { Problem } from "#base/problems/problem";
import { send } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { useTexts } from "../texts/locale.ts";

/** Renders nothing for any other type of alert. */
export function DismissRelease({ alert }: { readonly alert: Problem }) {
  const t = useTexts("devices");
  const [isOpen, setOpen] = useState(false);
  if (!isOfType(alert, "plug-not-released")) return null;

  const { release, device: name } = alert.figures;
  const close = () => setOpen(false);
  return (
    <>
      <SmallButton onClick={() => setOpen(true)}>{t("release.dismiss")}</SmallButton>
      {isOpen && (
        <Dialog title={t("release.question", { name })} close={close}>
          <Form
            button={t("release.dismiss")}
            submit={() => send("DELETE", `/v1/releases/${release}`)}
            cancel={close}
          >
            <p>{t("release.help")}</p>
          </Form>
        </Dialog>
      )}
    </>
  );
}
