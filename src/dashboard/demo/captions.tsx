import { useEffect, useRef, useState } from "preact/hooks";
import type { DemoDocument, DemoEvent } from "#demo/schemas";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { useDemoTexts } from "./demo-texts.ts";

const CAPTIONS_MAX = 6;

/** Only the page knows when another Pi begins to serve it. */
type CaptionEvent = Omit<DemoEvent, "type"> & { readonly type: DemoEvent["type"] | "serving" };

/** The latest events in words, the newest first. `servingPi` is a name. */
export function Captions({ demo, servingPi }: { demo: DemoDocument; servingPi: string }) {
  const texts = useDemoTexts();
  const { format } = useLocale();
  // The demo runs on the browser's machine, so both have the same clock.
  const events = [...demo.events, ...useServingEvents(servingPi)]
    .sort((left, right) => Date.parse(left.at) - Date.parse(right.at))
    .slice(-CAPTIONS_MAX)
    .reverse();

  const captionOf = ({ type, pi = "", count = 0, after_s = 0, target_c = 0 }: CaptionEvent) => {
    const span = `${format.number(after_s, 1)}\u00a0s`;
    return {
      serving: texts.serving(pi),
      unplugged: texts.unplugged(pi),
      "plugged-in": texts.pluggedIn(pi),
      cut: texts.wasCut,
      healed: texts.wasHealed,
      agreed: texts.agreed(count, span),
      "halves-agreed": texts.halvesAgreed(span),
      "target-won": texts.targetWon(roomName(demo.room), format.temperature(target_c)),
      "heater-left": texts.heaterLeft,
      "heater-taken": texts.heaterTaken(pi),
    }[type];
  };
  return (
    <div class="demo-captions" role="log" aria-label={texts.log}>
      {events.map((event) => (
        <p key={`${event.at} ${event.type} ${event.pi}`} data-event={event.type}>
          {captionOf(event)}
        </p>
      ))}
    </div>
  );
}

function useServingEvents(pi: string): readonly CaptionEvent[] {
  const [events, setEvents] = useState<readonly CaptionEvent[]>([]);
  const former = useRef(pi);
  useEffect(() => {
    if (pi === former.current) return;
    former.current = pi;
    const event = { type: "serving", pi, at: new Date().toISOString() } as const;
    setEvents((before) => [...before, event].slice(-CAPTIONS_MAX));
  }, [pi]);
  return events;
}
