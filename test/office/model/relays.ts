// The second half of the oracle: which relays people have asked for, according to docs/heating.md
// and docs/rules.md. It reads the settings that the ledger has already verified, and the true
// temperatures. This file imports nothing from Watercooler.

import { type Fields, type Ledger, listThings, roomOf, type Shown } from "./ledger.ts";

const FROST_DEG_C = 7;
/** Every history takes place within working hours. */
const COMFORT_DEG_C = 21;

/** A thermometer as it really is. */
export interface Probe {
  /** A probe in a fridge is plugged in without a word, and found by its Pi. */
  readonly place: "room" | "fridge";
  /** The current temperature. It is undefined while the probe is broken, or its Pi is off. */
  readonly degC: number | undefined;
  /** Everything that it has measured recently enough for a Pi to act on. */
  readonly recentDegC: readonly number[];
}

export interface Situation {
  readonly ledger: Ledger;
  readonly shown: Shown;
  /** By their serial numbers. */
  readonly probes: ReadonlyMap<unknown, Probe>;
  /** The settings that the Pis have shown within the time that it takes to notice a dead Pi. */
  readonly recentlyShown: readonly Shown[];
  /** The IDs of the running Pis on the other side of a partition. */
  readonly partitioned: readonly unknown[];
}

/** A reason for a relay to be on. Unless it is certain, the relay may also be off. */
export interface Demand {
  readonly reason: "frost" | "override" | "thermostat" | "rule";
  readonly isCertain: boolean;
}

/** Lists the reasons for the plug at an address to be on. Without any, it must be off. */
export function findDemands(address: string, situation: Situation): Demand[] {
  const devices = listThings(situation.shown, "device/").filter(
    ({ fields }) => fields.address === address,
  );
  const demands = devices.flatMap(({ id, fields }) => demandsOfDevice(id, fields, situation));

  // If two people have added the same plug, only one of their devices is used.
  return devices.length > 1 ? demands.map(doubt) : demands;
}

function demandsOfDevice(id: string, device: Fields, situation: Situation): Demand[] {
  const { ledger, shown } = situation;
  const room = roomOf(shown, device);
  const isHeater = device.kind === "heating";
  const frost = isHeater ? demandBelow(FROST_DEG_C, "frost", room, situation) : [];
  const automatic = isHeater
    ? demandsOfThermostat(room, situation)
    : demandsOfRules(id, device, situation);

  const overrides = ledger
    .latest(`override/${id}`, "state")
    .filter((change) => !ledger.isForDeleted(change, `device/${id}`))
    .map(({ fields }) => fields.state);
  if (overrides.every((state) => state === "auto")) return [...frost, ...automatic];
  if (overrides.every((state) => state === "off")) return frost;

  // "On" is never certain, because it is dropped if it arrives late or a restart interrupts it.
  const manual: Demand[] = overrides.includes("on")
    ? [{ reason: "override", isCertain: false }]
    : [];
  return [...frost, ...manual, ...(overrides.includes("off") ? automatic.map(doubt) : automatic)];
}

function demandsOfThermostat(room: unknown, situation: Situation): Demand[] {
  const read = (key: string) => situation.shown.things.get(key)?.[""];
  if (read(`thermostat/${room}/mode`) !== "heat") return [];

  const target = read(`target/${room}/temperature`) ?? read(`thermostat/${room}/comfort`);
  return demandBelow(Number(target ?? COMFORT_DEG_C), "thermostat", room, situation);
}

function demandsOfRules(id: string, device: Fields, situation: Situation): Demand[] {
  const { ledger, shown } = situation;
  const room = roomOf(shown, device);
  const isMeant = (key: string) =>
    ledger
      .latest(key, "switch")
      .some(
        (change) => change.fields.switch === id && !ledger.isForDeleted(change, `device/${id}`),
      );

  return listThings(shown, "setting/rules.")
    .filter(({ fields }) => (fields.room ?? room) === room)
    .filter(
      ({ key, fields }) => fields.switch === device.kind || (fields.switch === id && isMeant(key)),
    )
    .flatMap(({ fields }) => demandBelow(Number(fields.below), "rule", room, situation));
}

/** A demand is possible if any thermometer that counts is below the limit, and certain if all are. */
function demandBelow(
  limitDegC: number,
  reason: Demand["reason"],
  room: unknown,
  { ledger, shown, probes, recentlyShown, partitioned }: Situation,
): Demand[] {
  const counting = listThings(shown, "device/").flatMap(({ key, fields }) => {
    const probe = probes.get(fields.id);
    const isInRoom = (office: Shown) => roomOf(office, office.things.get(key) ?? {}) === room;
    if (probe === undefined) return [];

    // If a probe is moved just after its Pi has died, its last reading is still of its former room.
    // A Pi behind a partition can't be told from a dead one.
    const isSilent = probe.degC === undefined || partitioned.includes(fields.node);
    const wasInRoom = isSilent && recentlyShown.some(isInRoom);
    if (!isInRoom(shown) && !wasInRoom) return [];

    const isChosen = ledger.latest(key, "counts_for_room").length > 0;
    const counts = isChosen ? fields.counts_for_room !== false : probe.place === "room";
    return counts ? [probe] : [];
  });

  const readings = counting.flatMap(({ recentDegC }) => recentDegC);
  if (!readings.some((degC) => degC < limitDegC)) return [];

  const isMeasured = counting.some(({ degC }) => degC !== undefined);
  return [{ reason, isCertain: isMeasured && readings.every((degC) => degC < limitDegC) }];
}

function doubt({ reason }: Demand): Demand {
  return { reason, isCertain: false };
}
