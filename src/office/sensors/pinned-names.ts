// Stores the lasting names to which sensors are pinned, such as a USB socket for `/dev/ttyUSB0`.
// They are replicated, so that a Pi that takes over an MQTT sensor reads the same probe.

import { splitList } from "#base/readings/lines/fields";
import { mappingOf } from "#base/settings/values";
import { hashOf } from "#base/text/room-name";
import type { LastingNames } from "#firmware-bridge/sensors/lasting-names";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import { officeDevices } from "../devices/devices.ts";
import { PINNED_NAMES_MAX, pinnedTable } from "../devices/tables.ts";
import { generationTable } from "../settings/device-generations.ts";

/** Returns the pinned names for the driver of a sensor that has just been opened. */
export function lastingNamesOf(context: NodeContext, id: string): LastingNames {
  const { replica, self } = context;
  const source = findSource(replica, id)?.hash;

  const get = (name: string) => {
    // If Pis have pinned different probes during a partition, the older contact counts.
    const rows = [...replica.origins()]
      .flatMap(({ origin }) => pinnedTable.row(replica, origin, id) ?? [])
      .filter(({ value }) => value.source === source)
      .sort(
        (a, b) => a.entry.stamp.wallMs - b.entry.stamp.wallMs || (a.origin < b.origin ? -1 : 1),
      );
    return rows.flatMap(({ value }) => value.pins).find((pin) => pin.name === name)?.lastingName;
  };

  const pin = (name: string, lastingName: string) => {
    // A driver stays open for a moment after its settings have changed.
    const current = findSource(replica, id);
    if (current === undefined || current.hash !== source || !current.names.includes(name)) return;
    if (get(name) !== undefined) return;

    const own = pinnedTable.get(replica, self, id);
    const pins = [...(own?.source === source ? own.pins : []), { name, lastingName }];
    if (pins.length <= PINNED_NAMES_MAX) pinnedTable.set(context, id, { source, pins });
  };
  return { get, pin };
}

/** Deletes this Pi's pins for the names that are no longer in their device's settings. */
export function forgetOutdatedPins(context: NodeContext): void {
  const { replica, self } = context;
  for (const { key: id, value } of pinnedTable.rowsIn(replica.state(self))) {
    const source = findSource(replica, id);
    const names = source?.hash === value.source ? source.names : [];
    const pins = value.pins.filter(({ name }) => names.includes(name));
    if (pins.length === 0) pinnedTable.delete(context, id);
    else if (pins.length < value.pins.length) pinnedTable.set(context, id, { ...value, pins });
  }
}

/** Returns a hash of where a sensor's readings come from, and the names that it can pin. */
function findSource(replica: Replica, id: string) {
  const sensor = officeDevices(replica).get(id);
  if (sensor === undefined) return undefined;

  const { topic, path, device, field } = mappingOf(sensor.config);
  // A topic means the same on every Pi, whereas a path or a chip belongs to one Pi.
  const place = topic ?? [sensor.pi, path, device];
  const hash = hashOf(JSON.stringify([generationTable.get(replica, id) ?? 0, place]));
  return { hash, names: [path, device, ...splitList(field as string | undefined)] };
}
