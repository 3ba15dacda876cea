// Hooks for content that changes as time passes, such as "2 minutes ago".

import { useEffect, useReducer, useRef, useState } from "preact/hooks";

const TICK_MS = 1_000;

/** The whole page shares one timer. */
const listeners = new Set<() => void>();
let timer: number | undefined;

function onTick(listener: () => void): () => void {
  listeners.add(listener);
  timer ??= window.setInterval(() => {
    for (const call of listeners) call();
  }, TICK_MS);

  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    clearInterval(timer);
    timer = undefined;
  };
}

/**
 * Returns text that depends on the time. `text` is called every second with `performance.now()`,
 * but the component only re-renders when the result changes.
 */
export function useTimedText(text: (nowMs: number) => string): string {
  const [, render] = useReducer<number, undefined>((count) => count + 1, 0);
  const latestText = useRef(text);
  latestText.current = text;

  const shown = text(performance.now());
  const lastShown = useRef(shown);
  lastShown.current = shown;

  useEffect(
    () =>
      onTick(() => {
        if (latestText.current(performance.now()) !== lastShown.current) render(undefined);
      }),
    [],
  );
  return shown;
}

/** Whether a value has stayed the same for `delayMs`. Use it to wait for the end of typing. */
export function useIsSettled(value: string, delayMs: number): boolean {
  const [settled, setSettled] = useState<string>();
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), delayMs);
    return () => clearTimeout(timer);
  }, [value]);
  return settled === value;
}

/** Returns the current age, in seconds, of something that was `ageS` old when it was received. */
export function currentAge(ageS: number, receivedMs: number, nowMs: number): number {
  return ageS + Math.max(0, nowMs - receivedMs) / 1_000;
}

/**
 * Runs an action at an interval, or pauses while `everyMs` is undefined. A new `action` only takes
 * effect when `everyMs` changes.
 */
export function useInterval(everyMs: number | undefined, action: () => unknown): void {
  useEffect(() => {
    if (everyMs === undefined) return;
    const timer = setInterval(action, everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
}
