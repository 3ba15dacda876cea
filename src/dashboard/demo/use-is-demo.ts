// Lets views find out whether they are part of the demo, without polling its state.

import { useEffect, useState } from "preact/hooks";
import { fetchDocument } from "../connection/requests.ts";

/** Whether the office is the demo. Returns false until the Pi has responded. */
export function useIsDemo(): boolean {
  const [isDemo, setDemo] = useState(false);
  useEffect(() => void fetchDocument("/v1/demo").then((demo) => setDemo(Boolean(demo))), []);
  return isDemo;
}
