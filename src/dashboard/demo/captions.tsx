// The demo's running commentary, which describes what the visitor did and how the Pis reacted.

import { useEffect, useRef, useState } from "preact/hooks";
import type { DemoDocument, DemoEvent } from "#demo/schemas";
import { roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";

const CAPTIONS_MAX = 6;

/**
 * "serving" means that the dashboard has switched to another Pi. Only the dashboard knows that, so
 * it adds this event itself.
 */
type CaptionEvent = Omit<DemoEvent, "type"> & { readonly type: DemoEvent["type"] | "serving" };

/** Lists the latest events, with the newest first. `servingPi` is a Pi's name, not its ID. */
export function Captions({ demo, servingPi }: { demo: DemoDocument; servingPi: string }) {
  const t = useTexts("demo");
  const { format } = useLocale();
  // The times of both sources are comparable, because the demo runs on the browser's machine.
  const events = [...demo.events, ...useServingEvents(servingPi)]
    .sort((left, right) => Date.parse(left.at) - Date.parse(right.at))
    .slice(-CAPTIONS_MAX)
    .reverse();

  const agreedCaption = (count: number, span: string) => {
    if (count === 1) return t("alone", { span });
    return t(count === 2 ? "bothAgreed" : "agreed", { count, span });
  };

  const captionOf = ({
    type,
    node_name: pi = "",
    count = 0,
    after_s = 0,
    target_c = 0,
  }: CaptionEvent) => {
    const span = `${format.number(after_s, 1)}\u00a0s`;
    if (type === "agreed") return agreedCaption(count, span);

    const room = roomName(type === "target-won" ? demo.room : (demo.emergencies?.room ?? ""));
    return t(`events.${type}`, { pi, span, room, target: format.temperature(target_c) });
  };

  return (
    <div class="demo-captions" role="log" aria-label={t("log")}>
      {events.map((event) => (
        <p key={`${event.at} ${event.type} ${event.node_name}`} data-event={event.type}>
          {captionOf(event)}
        </p>
      ))}
    </div>
  );
}

/** Records an event each time another Pi starts serving the dashboard. */
function useServingEvents(pi: string): readonly CaptionEvent[] {
  const [events, setEvents] = useState<readonly CaptionEvent[]>([]);
  const previousPi = useRef(pi);
  useEffect(() => {
    if (pi === previousPi.current) return;

    previousPi.current = pi;
    const event = { type: "serving", node_name: pi, at: new Date().toISOString() } as const;
    setEvents((before) => [...before, event].slice(-CAPTIONS_MAX));
  }, [pi]);
  return events;
}
