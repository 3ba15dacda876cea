import { useEffect, useState } from "preact/hooks";
import type { RoomDocument } from "#office/rooms/schemas";
import type { ThermostatDocument } from "#office/thermostats/schemas";
import { nodeNowMs } from "../browser/node-clock.ts";
import { useLocale } from "../texts/locale.ts";

/** Whether a room is heated or cooled although its sensors find nobody in it. */
export function runsWhileEmpty({ occupancy }: RoomDocument, { action }: ThermostatDocument) {
  return occupancy.occupied === false && (action === "heating" || action === "cooling");
}

/** The sentences are too long for the start page, which seldom needs one. */
const loadSentences = () => import("#office/thermostats/shared/states");

/** Says on a card why an empty room is heated or cooled. */
export function EmptyReason({ thermostat }: { readonly thermostat: ThermostatDocument }) {
  const { format } = useLocale();
  const [sentences, setSentences] = useState<Awaited<ReturnType<typeof loadSentences>>>();
  useEffect(() => void loadSentences().then(setSentences, () => {}), []);

  const degrees = format.temperature;
  return (
    <span class="card-reason">
      {sentences?.explainThermostat(thermostat, format.formats, { nowMs: nodeNowMs(), degrees })}
    </span>
  );
}
