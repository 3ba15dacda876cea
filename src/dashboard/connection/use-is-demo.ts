// Lets views find out whether they are part of the demo.

import type { DemoDocument } from "#demo/schemas";
import { useRead } from "./use-read.ts";

/**
 * Returns the demo's state, or undefined while loading and in a real office. Only a demo is polled
 * at `everyMs`. A failure isn't shown, because a real office has no such route.
 */
export function useDemoDocument(everyMs?: number): DemoDocument | undefined {
  return useRead<DemoDocument | undefined>("/v1/demo", { everyMs: (demo) => demo && everyMs }).data;
}
