// Polls the state of the demo, and sends the visitor's actions to it.

import type { DemoDocument } from "#demo/schemas";
import { send } from "../connection/requests.ts";
import { useDemoDocument } from "../connection/use-is-demo.ts";

const REFRESH_MS = 500;

/** The state of the demo, and what a visitor can do to it. */
export interface DemoControls {
  readonly state: DemoDocument;
  /** Sends an action. `path` is relative to the demo's API, and any effect appears in `state`. */
  ask(method: "PUT" | "POST", path: string, body?: object): void;
}

/** Returns undefined while loading, and in a real office. */
export function useDemo(): DemoControls | undefined {
  const state = useDemoDocument(REFRESH_MS);

  // Ignore failed requests, because a Pi that is told to unplug itself never responds.
  const ask: DemoControls["ask"] = (method, path, body) => {
    void send(method, `/v1/demo/${path}`, body);
  };
  return state && { state, ask };
}
