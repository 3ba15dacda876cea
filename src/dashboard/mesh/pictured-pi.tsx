// The label and the status icon of a single Pi, which both layouts of the mesh picture share.

import { SECOND_MS } from "#base/time/time";
import type { NodeDocument } from "#office/nodes/schemas";
import { piHref } from "../browser/route.ts";
import { useIsPhone } from "../browser/screen-size.ts";
import { useTimedText } from "../browser/timers.ts";
import { roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import type { Arrival } from "./arrivals.ts";

/**
 * The state in which a Pi is drawn. "attention" means that it is online but has a problem. An
 * "offline" Pi can't be reached, whereas a "stopped" one was shut down cleanly.
 */
export type PiLook = "working" | "attention" | "offline" | "stopped";

/** A Pi, with everything that the picture shows about it. */
export interface PicturedPi {
  readonly pi: NodeDocument;
  readonly look: PiLook;
  /** The side of a known network partition that the Pi is on, which is 1 or 2. */
  readonly half: number | undefined;
  readonly arrival: Arrival | undefined;
  /** The current temperature of the Pi's room, in °C. */
  readonly temperature: number | undefined;
  /** Whether the dashboard gets its data from this Pi. */
  readonly isServing: boolean;
  /** The names of the Pis to which this Pi has a working connection. */
  readonly neighbours: readonly string[];
}

/** Returns the CSS classes for a Pi's state. */
export function lookClass({ look, isServing }: PicturedPi): string {
  return `is-${look}${isServing ? " is-serving" : ""}`;
}

/** The name and room of a Pi, with its problem or its latest reading. Screen readers also hear its connections. */
export function PiLabel({ pictured }: { pictured: PicturedPi }) {
  const t = useTexts("mesh");
  const { pi, look, half, arrival, temperature, isServing, neighbours } = pictured;
  const { format } = useLocale();
  const isPhone = useIsPhone();
  const state = useTimedText((nowMs) => {
    if (look !== "working") return t(`looks.${look}`);
    if (half) return t("inHalf", { half });
    if (arrival === undefined) return t("looks.working");

    // On a phone, a longer text would wrap now and then, and move the buttons below it.
    const ago = format.ago((nowMs - arrival.measuredMs) / SECOND_MS);
    return isPhone ? ago : t("lastReading", { ago });
  });

  return (
    <a class={`pi-label ${lookClass(pictured)}`} href={piHref(pi.id)}>
      <b>{pi.name}</b>{" "}
      <span class="pi-room">
        {roomName(pi.room)}
        {!isPhone && temperature !== undefined && ` ${format.temperature(temperature)}`}
      </span>{" "}
      {isServing && <span class="pi-serving">{t("serving")} </span>}
      <span class="pi-look">{state} </span>
      {neighbours.length > 0 && (
        <span class="visually-hidden">{t("connectedTo", { names: neighbours.join(", ") })}</span>
      )}
    </a>
  );
}

/** A ring that spreads from a Pi once. A new key makes a new element, which plays the animation. */
export function Pulse({ arrival }: Pick<PicturedPi, "arrival">) {
  if (!arrival?.isNew) return null;
  return <span key={arrival.at} class="pi-pulse" />;
}

/** A chip with its pins. */
const CHIP =
  "M8 6h8a2 2 0 0 1 2 2v8a2 2 0 0 1-2 2H8a2 2 0 0 1-2-2V8a2 2 0 0 1 2-2ZM10.2 10.2h3.6v3.6h-3.6Z" +
  "M9.5 3v3M14.5 3v3M9.5 18v3M14.5 18v3M3 9.5h3M3 14.5h3M18 9.5h3M18 14.5h3";
/** Each state has its own icon, for people who can't tell the colours apart. */
const SIGNS: Readonly<Record<PiLook, string>> = {
  working: CHIP,
  attention: "M12 3.5 2.5 20h19ZM12 10v4.5M12 17.2v.1",
  offline: "M7 7l10 10M17 7 7 17",
  stopped: "M12 3v8M7 6.3a7.5 7.5 0 1 0 10 0",
};

export function PiSign({ look }: { look: PiLook }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={SIGNS[look]} />
    </svg>
  );
}
