// Lets people unregister their phone in an office whose dashboard is closed to visitors (people who
// haven't signed in). In such an office, the Pi doesn't even reveal whether a phone is registered,
// so every visitor sees these buttons.

import { sendIfAllowed } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { useTexts } from "../texts/locale.ts";

/**
 * This uses `sendIfAllowed` rather than `send`, so that a refusal doesn't open the sign-in dialog.
 */
export function RemoveOwnPhone() {
  const t = useTexts("people");
  return (
    <>
      <Form
        button={t("removePhone")}
        success={t("notRegistered")}
        submit={() => sendIfAllowed("DELETE", "/v1/me")}
        isMinor
      >
        <p class="muted">{t("registeredEarlier")}</p>
      </Form>
      <Form
        button={t("removeMe")}
        success={t("notRegistered")}
        submit={() => sendIfAllowed("DELETE", "/v1/me?hosts=all")}
        isMinor
      >
        <p class="muted">{t("mayHaveOtherHosts")}</p>
      </Form>
    </>
  );
}
