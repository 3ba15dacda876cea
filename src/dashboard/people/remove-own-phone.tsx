import { sendIfAllowed } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { useTexts } from "../texts/locale.ts";

/**
 * Lets people remove their phone in a closed office. The Pi tells them nothing there, not even
 * whether the phone is registered, so every visitor gets this button.
 */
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
