// Keeps the failure of an action from going unnoticed. Its control normally shows the error, but
// the user may have closed the dialog or opened another view before the Pi responds.

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Shared, useShared } from "../browser/shared.ts";
import { signOutCount } from "../connection/credential.ts";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

/** The latest error whose control is no longer on the page, or "" if there is none. */
const lateError = new Shared("");

// An error can name things that only administrators may see.
signOutCount.listen(() => lateError.set(""));

/** Shows an error on the page, for an action whose control can no longer show it. */
export function reportLateError(text: string): void {
  if (text !== "") lateError.set(text);
}

/**
 * Wraps the function with which a component shows an error. Once the component is gone, the page
 * shows the error instead.
 */
export function useErrorReporter(show: (text: string) => void): (text: string) => void {
  const isGone = useRef(false);
  useLayoutEffect(() => {
    return () => {
      isGone.current = true;
    };
  }, []);

  return (text) => {
    if (isGone.current) reportLateError(text);
    else show(text);
  };
}

/** Holds the error of a component's latest action, which is "" while there is none. */
export function useActionError() {
  const [error, setError] = useState("");
  return [error, useErrorReporter(setError)] as const;
}

export function LateError() {
  const t = useTexts("common");
  const error = useShared(lateError);
  if (error === "") return null;

  return (
    <p class="panel refused" role="alert">
      {t("actionFailed")} {error}{" "}
      <SmallButton onClick={() => lateError.set("")}>{t("close")}</SmallButton>
    </p>
  );
}
