import { useEffect, useState } from "preact/hooks";
import { fetchDocument } from "../connection/requests.ts";

/** Whether the office is the demo. False until the Pi has said so. */
export function useIsDemo(): boolean {
  const [isDemo, setDemo] = useState(false);
  useEffect(() => void fetchDocument("/v1/demo").then((demo) => setDemo(Boolean(demo))), []);
  return isDemo;
}
