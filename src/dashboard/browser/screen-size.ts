// Lets components switch to their phone layout when the window is narrow.

import { Shared, useShared } from "./shared.ts";

/** Keep this breakpoint in sync with the style sheets. */
const PHONE = matchMedia("screen and (max-width: 46rem)");

const isPhone = new Shared(PHONE.matches);
// This call needs Safari 14, which is the oldest version that the dashboard supports.
PHONE.addEventListener("change", () => isPhone.set(PHONE.matches));

/** Whether the window is as narrow as a phone. */
export function useIsPhone(): boolean {
  return useShared(isPhone);
}
