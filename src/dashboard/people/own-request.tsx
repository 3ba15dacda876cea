// Tells someone who has asked an administrator to register their phone what became of that request.

import { useEffect, useState } from "preact/hooks";
import { SECOND_MS } from "#base/time/time";
import { send } from "../connection/requests.ts";
import { Form } from "../forms/forms.tsx";
import { useTexts } from "../texts/locale.ts";
import { findOwnDevice } from "./registration.ts";

/** A visitor's live data doesn't include requests, so the page has to ask for the decision. */
const CHECK_MS = 5 * SECOND_MS;

interface Props {
  /** The name that this device is waiting for, or undefined if it has no open request. */
  readonly name: string | undefined;
  onWithdrawn(): void;
}

export function OwnRequest({ name, onWithdrawn }: Props) {
  const t = useTexts("people");
  const [lastName, setLastName] = useState(name);
  useEffect(() => {
    if (name === undefined) return;

    setLastName(name);
    const timer = setInterval(findOwnDevice, CHECK_MS);
    return () => clearInterval(timer);
  }, [name]);

  const withdraw = async () => {
    const result = await send("DELETE", "/v1/me/request");
    if (!result.ok) return result;

    setLastName(undefined);
    onWithdrawn();
    await findOwnDevice();
    return result;
  };
  return (
    <>
      <p class="message state" role="status">
        {name !== undefined && t("waiting", { name })}
        {name === undefined && lastName !== undefined && t("requestEnded", { name: lastName })}
      </p>
      {name !== undefined && <Form isMinor button={t("withdraw")} submit={withdraw} />}
    </>
  );
}
