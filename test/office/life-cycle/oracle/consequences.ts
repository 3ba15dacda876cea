// A request changes what it names, and the parts that go with that. Everything else stays. The twin
// can't notice a setting that was lost, because it is built from the settings that are left.

import { mapValues } from "../edited-office.ts";
import { type Device, isSensor, roomOf, type Setup } from "../setup.ts";
import { type Facts, factsOf, listDifferences } from "./differences.ts";
import { type Accepted, parseRemoval } from "./ledger.ts";

const ACTUATOR_ROLE = ["kind", "for_rooms", "max_run_time", "min_run_time", "min_off_time"];

export function checkConsequences(accepted: Accepted): string[] {
  const { request, before, after } = accepted;
  const { id, successor } = parseRemoval(request);
  const redirect = (device: string | undefined) =>
    successor && device === id ? successor : device;
  const expected: Setup = {
    ...before,
    rules: mapValues(before.rules, (rule) => ({
      ...rule,
      ...(rule.sensor && { sensor: redirect(rule.sensor) as string }),
      ...(rule.switch && { switch: redirect(rule.switch) as string }),
    })),
    // A token is a part of its room or its device.
    tokens: Object.fromEntries(
      Object.entries(before.tokens).filter(
        ([, { room, device = "" }]) => request !== `DELETE /v1/rooms/${room}` && device !== id,
      ),
    ),
    // A room keeps its seats and its booking, and a room that is added again has neither.
    rooms: mapValues(after.rooms, (_, room) => before.rooms[room] ?? {}),
    // A mode lasts for as long as its room has a thermostat, and a new thermostat is off.
    modes: mapValues(after.modes, (_, room) =>
      request === `PATCH /v1/thermostats/${room}` ? "heat" : (before.modes[room] ?? "off"),
    ),
  };

  const faults = listDifferences("consequence", describeUsers(after), describeUsers(expected));
  const old = before.devices[id ?? ""];
  const heir = after.devices[successor ?? ""];
  if (old === undefined || heir === undefined) return faults;

  // A successor gets the old device's role, but keeps its own name and calibration.
  const { name, offsets } = before.devices[successor ?? ""] as Device;
  const role = describeRole(before, { ...old, name, offsets });
  const modes = [after, before].map((setup) => factsOf("mode", setup.modes)) as [Facts, Facts];
  return [
    ...faults,
    ...listDifferences("consequence", describeRole(after, heir), role),
    // The successor may have had a thermostat of its own.
    ...listDifferences("consequence", modes[0], { ...modes[0], ...pickHeating(modes[1]) }),
  ];
}

function pickHeating(modes: Facts): Facts {
  return Object.fromEntries(Object.entries(modes).filter(([, mode]) => mode.includes("heat")));
}

function describeUsers({ rooms, rules, destinations, tokens, modes }: Setup): Facts {
  return {
    ...factsOf(
      "room",
      mapValues(rooms, ({ seats, isTaken = false }) => ({ seats, isTaken })),
    ),
    ...factsOf(
      "rule",
      mapValues(rules, (rule) => Object.entries(rule).sort().join(" ")),
    ),
    ...factsOf("destination", destinations),
    ...factsOf("token", tokens),
    ...factsOf("mode", modes),
  };
}

function describeRole(setup: Setup, device: Device): Facts {
  const { name, offsets, counts_for_room = true, safe = "off" } = device;
  const role = isSensor(device)
    ? { counts_for_room }
    : { safe, ...Object.fromEntries(ACTUATOR_ROLE.map((key) => [key, device[key]])) };
  return factsOf("the successor's", { name, offsets, room: roomOf(setup, device), ...role });
}
