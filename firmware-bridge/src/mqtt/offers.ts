// Turns an MQTT device into "offers", which are the entries in the list of discovered devices. One
// physical device can have several offers, such as one for each relay.

import { diagnose } from "#base/problems/diagnoses";
import type { Diagnosis } from "#base/problems/diagnosis";
import { isKind } from "#base/readings/kind";
import { DEVICE_NAME_LENGTH_MAX } from "#base/readings/reading";
import { isRoomName } from "#base/text/room-name";
import { visibleText } from "#base/text/visible-text";
import { type ChannelChoice, type ChosenChannels, isMeasurement } from "../wireless/channels.ts";
import type { Channel } from "./discovery-message.ts";
import type { MqttDevice } from "./mqtt-device.ts";

type OwnSettings = Readonly<Record<string, string | ChosenChannels>>;

const truncate = (text: string) => text.slice(0, DEVICE_NAME_LENGTH_MAX);

/**
 * Lists the parts of a device that can be added: each relay or climate entity, and its sensors
 * unless they are meters. A result without settings describes a part that isn't supported.
 */
export function offersOf(device: MqttDevice) {
  const { id, name, model } = device.about;
  const title = model === "" ? truncate(name) : `${truncate(name)} (${truncate(model)})`;
  // Zigbee2MQTT names a new device by its address.
  const possibleNames = [name.replace(/^0x\w{16}$/, ""), model].map((text) =>
    truncate(text).trim(),
  );
  const where = visibleText(`MQTT ${id.slice(-DEVICE_NAME_LENGTH_MAX)}`);

  const offer = (
    settings: OwnSettings,
    channels: readonly (Channel | undefined)[],
    part?: string,
  ) => ({
    what: visibleText(part === undefined ? title : `${title}, ${part}`),
    where,
    settings: { ...settings, name: possibleNames.find(isRoomName) ?? "Device", discovery_id: id },
    values: channels.flatMap((channel) => {
      const value = device.valueOf(channel) ?? Number.NaN;
      return channel && isKind(channel.role) && Number.isFinite(value)
        ? { kind: channel.role, value }
        : [];
    }),
  });

  // A valve's or air conditioner's switches are really options, and its window contact is only a
  // guess, so we don't offer them.
  const relays = device.isClimate ? [] : device.withRole("relay");
  const offers = relays.map((relay) => {
    const settings = { platform: "mqtt_switch", kind: "switch", entity: relay.entity };
    const part = relays.length > 1 ? relay.entity : undefined;
    return offer(settings, [relay, device.meterOf(relay, "power")], part);
  });

  for (const { entity } of device.withRole("setpoint")) {
    offers.push(offer({ platform: "mqtt_valve", kind: "heating", entity }, []));
  }

  const units = device.withRole("cooling-setpoint");
  for (const { entity } of units) {
    const part = units.length > 1 ? entity : undefined;
    offers.push(offer({ platform: "mqtt_climate", kind: "cooling", entity }, [], part));
  }

  for (const { part, channels } of device.isClimate ? [] : splitIntoProbes(device.choices())) {
    const sensors = device.sensors(channels);
    const isMeter = ({ role }: Channel) => role === "power" || role === "energy";
    if (sensors.every((sensor) => relays.length > 0 && isMeter(sensor))) continue;

    const contact = device.withRole("contact").length > 0 ? { mounted_on: "window" } : {};
    const settings = { platform: "mqtt_sensor", ...contact, ...(channels && { channels }) };
    offers.push(offer(settings, sensors, part));
  }

  const unknown = device.withRole("unknown");
  const missed =
    unknown.find((channel) => channel.missed?.what === "climate") ??
    unknown.find((channel) => channel.missed);
  const shown = { name: visibleText(title) };
  if (offers.length === 0) {
    const channel = missed ?? unknown[0];
    const what =
      channel === undefined
        ? diagnose("found-empty", shown)
        : diagnose("found-unsupported", { ...shown, reason: explainUnknown(channel) });
    return [{ what, where }];
  }
  if (missed === undefined) return offers;

  const note = diagnose("found-partly-supported", { ...shown, reason: explainUnknown(missed) });
  return [...offers, { what: note, where }];
}

function explainUnknown({ reason, entity }: Channel): Diagnosis {
  return reason ?? diagnose("found-unusable-entity", { entity: visibleText(entity) });
}

/**
 * Splits a device with several equally suitable channels, such as two temperature probes, into one
 * part for each. Any other device results in a single part without a name.
 */
function splitIntoProbes(
  choices: readonly ChannelChoice[],
): { part?: string; channels?: ChosenChannels }[] {
  const undecided = choices.filter(({ used }) => used === undefined);
  const first = undecided.find(({ kind }) => kind === "temperature") ?? undecided[0];
  const parts = first?.names.filter(isMeasurement) ?? [];
  if (first === undefined || parts.length === 0) return [{}];

  // `humidity_2` belongs to `temperature_2`.
  return parts.map((part) => {
    const pairs = undecided.map(({ kind, names }) => {
      const sibling = part.replace(first.kind, kind);
      return names.includes(sibling) ? [[kind, sibling]] : [];
    });
    return { part, channels: Object.fromEntries(pairs.flat()) };
  });
}
