import { useEffect, useState } from "preact/hooks";
import { documentOf } from "../connection/requests.ts";
import { piFetch } from "../connection/serving-pi.ts";

/** Whether the office is the demo. False until the Pi has said so. */
export function useIsDemo(): boolean {
  const [isDemo, setDemo] = useState(false);
  useEffect(() => void documentOf(piFetch("/v1/demo")).then((demo) => setDemo(Boolean(demo))), []);
  return isDemo;
}
