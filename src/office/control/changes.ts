import type { Change } from "#base/change";
import type { Millis } from "#base/time/time";

/** A person's wish for an output. */
export interface SwitchWish {
  /** "auto": rules and targets decide again. */
  readonly state: "on" | "off" | "auto";
  /** From 1 minute to 7 days. Default: an hour, or the output's longest run if that is shorter. */
  readonly forMs?: Millis | undefined;
}

/** The change that switches an output by hand. "On" must arrive within a few minutes. */
export function switchChange(
  { room, output, ticket }: Readonly<Record<"room" | "output" | "ticket", string>>,
  { state, forMs }: SwitchWish,
): Change {
  return { key: `switch/${room}/${output}`, value: { state, forMs, ticket } };
}
