// Finds devices that can't work, because they need the same pin, address, port or relay as another
// device, or because their own settings are impossible. Such a change is normally refused. If it
// slips through during a network partition, the device is blocked instead.

import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import { diagnose } from "#base/problems/diagnoses";
import type { CodedDiagnosis, Diagnosis } from "#base/problems/diagnosis";
import { mistakeAt, refusal } from "#base/problems/refusals";
import { type InputMistake, mistakeLine, reason } from "#base/settings/mistake";
import { Refused } from "#feature/operation";
import { namePlug } from "#firmware-bridge/actuators/hardware";
import { isSameButton } from "#firmware-bridge/actuators/infrared-codes";
import { type DeviceConfig, discoverableOf, parseDevice } from "#firmware-bridge/catalogue";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { DEVICE_SOURCES, officeDevices } from "./devices.ts";
import { BUS_LINES, type Bus, linesOf, otherChip, PINS } from "./pins.ts";
import type { PinDocument } from "./schemas.ts";
import { deviceTable } from "./tables.ts";

/** A resource that a device needs, such as a pin. */
interface Claim {
  /** The key of the setting that selects the resource. */
  readonly key: string;
  /** The resource's name, such as "GPIO17". It is also used in error messages. */
  readonly resource: string;
  /** Set if the name is an ID that we have derived, which error messages must not show. */
  readonly isInternal?: true;
  /**
   * Two devices can only share the resource if both set this to the same value. For example, all
   * I2C sensors share GPIO2 as "I2C", but a relay can't use that pin too.
   */
  readonly sharedAs?: string | undefined;
}

/** A conflict between wireless devices is reported for the first of these settings that they have. */
const IDENTIFYING_KEYS = ["topic", "entity", "discovery_id", "mac", "address"];
const NO_SUCH_PI = 'The office has no Pi with this ID. Run "watercooler pis" to see all Pis.';
/** The serial ports that use the UART pins of the Pi's header. */
const HEADER_PORT = /^\/dev\/(?:serial0|ttyAMA0|ttyS0)$/;

/** Throws `Refused` with 422 for an impossible device, or with 409 for a conflicting one. */
export function checkDeviceChanges(changes: readonly Change[], replica: Replica): void {
  const written = new Map(deviceTable.writtenBy(changes).map(({ key, value }) => [key, value]));
  if (written.size === 0) return;

  const before = officeDevices(replica);
  const taken = new TakenResources();
  for (const [id, device] of before) if (!written.has(id)) taken.take(device);

  for (const [id, value] of written) {
    const parsed = parseDevice(id, value);
    if (!parsed.ok) continue;

    const device = parsed.value;
    // A device can still be renamed after its Pi was removed.
    const isPiKnown = device.pi === before.get(id)?.pi || replica.state(device.pi) !== undefined;
    const mistake = isPiKnown
      ? findMistake(device)
      : { ...mistakeAt(["node"], refusal("pi-unknown")), detail: NO_SUCH_PI };
    if (mistake !== undefined) throw refuseDevice(422, id, mistake);

    const conflict = taken.take(device);
    if (conflict !== undefined) throw refuseDevice(409, id, conflict);
  }
}

function refuseDevice(status: number, id: string, mistake: InputMistake): Refused {
  const errors = [{ ...mistake, place: [deviceTable.name, id, ...mistake.place] }];
  const text = mistakeLine(mistake);
  const why = refusal("device-unusable", { reason: diagnosisOf(mistake) });
  return new Refused(
    status,
    { ...(mistake.type === "pi-unknown" ? refusal("pi-unknown") : why), text },
    errors,
  );
}

/**
 * Returns the reason for each device that no Pi may open, by device ID. Such devices result from
 * changes that were made on both sides of a network partition. In a conflict, a device that an
 * administrator added ("adopted") beats an automatic one, and otherwise the lower ID wins. The
 * result is cached until a device changes.
 */
export const blockedDevices = ofTables(
  DEVICE_SOURCES,
  (replica): ReadonlyMap<string, Diagnosis> => {
    const taken = new TakenResources();
    const rankOf = ({ isAdopted }: { readonly isAdopted: boolean }) => (isAdopted ? 0 : 1);
    const inOrder = [...officeDevices(replica).values()].sort(
      (left, right) => rankOf(left) - rankOf(right) || (left.id < right.id ? -1 : 1),
    );
    const reasons = inOrder.flatMap((device) => {
      // Two concurrent edits were valid separately, but their combination isn't.
      if (deviceTable.row(replica, device.id)?.isMergeInvalid) {
        return [[device.id, diagnose("conflict-merge")] as const];
      }

      const mistake = findMistake(device) ?? taken.take(device);
      return mistake === undefined ? [] : [[device.id, diagnosisOf(mistake)] as const];
    });
    return new Map(reasons);
  },
);

function diagnosisOf({ type, figures }: InputMistake): CodedDiagnosis {
  if (type === "same-codes") return diagnose("conflict-same-codes");
  if (type === "same-pins") return diagnose("conflict-same-pins");
  if (figures?.device === undefined) return diagnose("conflict-bad-pin");
  return diagnose("conflict-in-use", { device: figures.device });
}

/** Returns the 40 pins of a Pi's header, each with the device that uses it. */
export function pinsOf(replica: Replica, pi: NodeId): readonly PinDocument[] {
  const devices = [...officeDevices(replica).values()].filter((device) => device.pi === pi);
  return PINS.map((pin) => {
    const user = devices.find((device) =>
      wiredClaims(device).some(({ resource }) => resource === pin.label),
    );
    return { ...pin, used_by: user === undefined ? null : { id: user.id, name: user.name } };
  });
}

class TakenResources {
  private readonly owners = new Map<string, Claim & { readonly name: string }>();

  /**
   * Reserves all resources of a device. If one is taken, reserves none and returns the conflict.
   */
  take(device: DeviceConfig): InputMistake | undefined {
    const wanted = [
      ...wiredClaims(device).map((claim) => [`${device.pi} ${claim.resource}`, claim] as const),
      ...officeWideClaims(device).map((claim) => [claim.resource, claim] as const),
    ];

    for (const [resourceId, { key, resource, sharedAs, isInternal }] of wanted) {
      const owner = this.owners.get(resourceId);
      if (owner === undefined || (sharedAs !== undefined && sharedAs === owner.sharedAs)) continue;

      const shown = isInternal ? "the same hardware or topic" : resource;
      const type = isInternal ? "same-hardware" : "already-used";
      const detail = `"${owner.name}" already uses ${shown}. Change or remove one of the devices.`;
      return { place: [key], detail, ...reason(type, { device: owner.name }) };
    }

    for (const [resourceId, claim] of wanted)
      this.owners.set(resourceId, { ...claim, name: device.name });
    return undefined;
  }
}

/** Returns the mistake in a device's own settings, if there is one. */
function findMistake(device: DeviceConfig): InputMistake | undefined {
  const { config } = device;
  if (config.platform === "ir" && isSameButton(config.on_code, config.off_code)) {
    const detail =
      "Both codes come from the same button, which toggles the device. Use separate buttons " +
      "for on and off.";
    return { place: ["off_code"], detail, ...reason("same-codes") };
  }
  if (config.platform === "door_counter" && config.pinInside === config.pinOutside) {
    return {
      place: ["pin_inside"],
      detail: "Each beam needs its own pin. Choose two different pins.",
      ...reason("same-pins"),
    };
  }

  // A "line" is a GPIO number. We can only check those on the Pi's header, not those of other
  // chips.
  const headerLines = otherChip(device) === undefined ? linesOf(device) : [];
  for (const [key, line] of headerLines) {
    const pin = PINS.find(({ gpio }) => gpio === line);
    if (pin === undefined) {
      return mistakeAt([key], refusal("pin-unknown", { pin: line }));
    }
    if (pin.bus === "EEPROM") return mistakeAt([key], refusal("pin-reserved", { pin: pin.label }));
  }
  return undefined;
}

/** Returns the pins, addresses and ports that a device needs on its Pi. */
function wiredClaims(device: DeviceConfig): readonly Claim[] {
  const { config } = device;
  // A bus has fixed pins, so a conflict is reported for the setting `node`, which selects the Pi.
  const busPinClaims = (name: Bus) =>
    BUS_LINES[name].map((line) => ({ key: "node", resource: `GPIO${line}`, sharedAs: name }));
  if (config.platform === "iio") return [{ key: "device", resource: config.device ?? "the chip" }];
  if (config.platform === "w1") {
    return [{ key: "id", resource: config.id ?? "the thermometer" }, ...busPinClaims("1-Wire")];
  }

  if (config.platform === "serial") {
    const port = { key: "path", resource: config.path };
    return HEADER_PORT.test(config.path) ? [port, ...busPinClaims("UART")] : [port];
  }

  if ("i2cBus" in config) {
    const resource = `the address 0x${config.address.toString(16)} on I2C bus ${config.i2cBus}`;
    // Bus 1 is the I2C bus on the Pi's header.
    const wires = config.i2cBus === 1 ? busPinClaims("I2C") : [];
    if (config.platform !== "ads1115") return [{ key: "address", resource }, ...wires];
    // Each input of an analogue-to-digital converter can be a separate sensor.
    const input = { key: "channel", resource: `input ${config.channel} of ${resource}` };
    return [{ key: "address", resource, sharedAs: "ads1115" }, input, ...wires];
  }

  const chip = otherChip(device);
  return linesOf(device).map(([key, line]) => ({
    key,
    resource: `GPIO${line}${chip ? ` of ${chip}` : ""}`,
  }));
}

/**
 * Returns the resources that are unique in the whole office: a wireless device, or a plug's relay.
 * Plugs with known MAC addresses may have the same address setting, because they can swap their IP
 * addresses.
 */
function officeWideClaims({ config }: DeviceConfig): readonly Claim[] {
  if (config.platform !== "shelly" && config.platform !== "tasmota") {
    const resource = discoverableOf(config.platform)?.id({ ...config });
    const key = IDENTIFYING_KEYS.find((name) => name in config) ?? "platform";
    return resource === undefined ? [] : [{ key, resource, isInternal: true }];
  }

  const [relayAtAddress] = namePlug({ ...config, mac: undefined });
  const byAddress = { key: "address", resource: relayAtAddress };
  if (config.mac === undefined) return [byAddress];

  const [relayWithMac] = namePlug(config);
  return [
    { key: "mac", resource: relayWithMac },
    { ...byAddress, sharedAs: "known by MAC" },
  ];
}
