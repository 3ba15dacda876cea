import { useEffect, useReducer, useRef } from "preact/hooks";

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

/** A text that depends on the time. The component renders again only when the text changes. */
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

/** The current age, in seconds, of something that was `ageS` old when it was received. */
export function currentAge(ageS: number, receivedMs: number, nowMs: number): number {
  return ageS + Math.max(0, nowMs - receivedMs) / 1_000;
}

/** Runs an action regularly, except while `everyMs` is undefined. */
export function useInterval(everyMs: number | undefined, action: () => unknown): void {
  useEffect(() => {
    if (everyMs === undefined) return;
    const timer = setInterval(action, everyMs);
    return () => clearInterval(timer);
  }, [everyMs]);
}
