// Lets people unregister their phone in an office that is closed to visitors. In such an office,
// the Pi doesn't even reveal whether a phone is registered, so every visitor sees this button.

import { sendIfAllowed } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { useTexts } from "../texts/locale.ts";

export function RemoveOwnPhone() {
  const t = useTexts("people");
  return (
    <Form
      button={t("removePhone")}
      success={t("notRegistered")}
      submit={() => sendIfAllowed("DELETE", "/v1/me")}
      isMinor
    >
      <p class="muted">{t("registeredEarlier")}</p>
    </Form>
  );
}
