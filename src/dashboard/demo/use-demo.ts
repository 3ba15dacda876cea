// Polls the state of the demo, and sends the visitor's actions to it.

import { useEffect, useRef, useState } from "preact/hooks";
import type { DemoDocument } from "#demo/schemas";
import { useInterval } from "../browser/timers.ts";
import { fetchDocument, send } from "../connection/requests.ts";

const REFRESH_MS = 500;

/** The state of the demo, and what a visitor can do to it. */
export interface DemoControls {
  readonly state: DemoDocument;
  /** Sends an action. `path` is relative to the demo's API, and any effect appears in `state`. */
  ask(method: "PUT" | "POST", path: string, body?: object): void;
}

/** Returns undefined while loading, and in a real office, where it asks each serving Pi once. */
export function useDemo(servingPi: string): DemoControls | undefined {
  const [state, setState] = useState<DemoDocument>();
  const sequence = useRef({ asked: 0, shown: 0 }).current;
  const show = async (answer: Promise<DemoDocument | undefined>) => {
    const requestNumber = ++sequence.asked;
    const nextState = await answer;
    // A slow response must not overwrite a newer one.
    if (nextState === undefined || requestNumber < sequence.shown) return;

    sequence.shown = requestNumber;
    setState(nextState);
  };

  const poll = () => show(fetchDocument("/v1/demo"));
  useEffect(() => void poll(), [servingPi]);
  useInterval(state && REFRESH_MS, poll);

  // Ignore failed requests, because a Pi that is told to unplug itself never responds.
  const ask: DemoControls["ask"] = (method, path, body) => {
    const sent = send(method, `/v1/demo/${path}`, body);
    void show(sent.then((result) => (result.ok ? (result.document as DemoDocument) : undefined)));
  };
  return state && { state, ask };
}
