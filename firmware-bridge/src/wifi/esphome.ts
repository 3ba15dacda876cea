// The sensors, switches and air conditioners of devices with ESPHome.

import { type Entity, entityId } from "esphome-client";
import { diagnose } from "#base/problems/diagnoses";
import type { Switched } from "#base/readings/actuator";
import { isKind } from "#base/readings/kind";
import { roomKey } from "#base/text/room-name";
import type { Millis } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import { airConditioner } from "../actuators/air-conditioner.ts";
import type { ActuatorDriver, ValveDriver } from "../actuators/driver.ts";
import { type LanConfig, type LanDeps, PlugFinder } from "../actuators/plug.ts";
import type { BaseConfig } from "../sensors/sensor.ts";
import { type ChosenChannels, pickAmbient } from "../wireless/channels.ts";
import { meaningOf } from "../wireless/device-classes.ts";
import type { DeviceMessage, WirelessDriver } from "../wireless/wireless-sensor.ts";
import { Board, hasCategory, KeyRefused } from "./esphome-board.ts";
import { airConditionersOf, climateEntityOf } from "./esphome-climate.ts";
import { type Probed, polling, sleeping, withNeededParts } from "./polling.ts";

/** A sensor's key has 63 characters at most, and begins with the id of its device. */
const PART_LENGTH_MAX = 22;
const ACTUATORS_MAX = 16;

/** Hears that the sensor with this key has a new state. */
type BoardUser = (board: Board, key: number) => void;

/** An ESP takes only a few connections, so its sensors and switches share one. */
class SharedBoard {
  private static readonly all = new Map<string, SharedBoard>();
  private readonly users = new Set<BoardUser>();
  private readonly finder: PlugFinder;
  private board: Promise<Board> | undefined;

  private constructor(
    private readonly config: LanConfig,
    private readonly deps: LanDeps,
  ) {
    this.finder = new PlugFinder(config, deps);
  }

  static open(config: LanConfig, deps: LanDeps, user: BoardUser) {
    const key = JSON.stringify([config.mac, config.address, config.password]);
    const shared = SharedBoard.all.get(key) ?? new SharedBoard(config, deps);
    SharedBoard.all.set(key, shared);
    shared.users.add(user);
    const close = () => {
      if (!shared.users.delete(user) || shared.users.size > 0) return;
      SharedBoard.all.delete(key);
      shared.drop(shared.board);
    };
    return { reach: () => shared.reach(), close };
  }

  /** Connects if necessary, and checks that the device answers. */
  private async reach(): Promise<Board> {
    if (this.users.size === 0) throw new Error(diagnose("device-closed"));
    this.board ??= this.connect();
    const connecting = this.board;
    try {
      const board = await connecting;
      await board.ping();
      return board;
    } catch (error) {
      this.drop(connecting);
      throw error;
    }
  }

  private connect(): Promise<Board> {
    const connecting = this.finder.find(async (address) => {
      const board = await Board.connect(address, this.config, this.deps.timers);
      board.client.on("disconnect", () => this.drop(connecting));
      const tell = ({ key }: { readonly key: number }) => {
        for (const user of this.users) user(board, key);
      };
      board.client.on("binary_sensor", tell);
      board.client.on("sensor", tell);
      return board;
    });
    return connecting;
  }

  private drop(board: Promise<Board> | undefined): void {
    if (this.board === board) this.board = undefined;
    board?.then(({ client }) => client.disconnect()).catch(() => {});
  }
}

function sensorsOf(board: Board, chosen: ChosenChannels = {}) {
  const all = board.entities.flatMap((entity) => {
    const { type: component, name } = entity;
    const deviceClass = "deviceClass" in entity ? entity.deviceClass : undefined;
    const unit = "unitOfMeasurement" in entity ? entity.unitOfMeasurement : undefined;
    const isDiagnostic = hasCategory(entity);
    const meaning = meaningOf({ component, name, deviceClass, unit, isDiagnostic });
    const part = roomKey(name);
    return meaning ? { ...meaning, entity, name: part, part: part.slice(-PART_LENGTH_MAX) } : [];
  });
  // An air conditioner's thermometer may be outdoors, so none counts until a person chooses it.
  const usual = airConditionersOf(board).length > 0 ? { temperature: "" } : {};
  const { picked, choices } = pickAmbient(all, { ...usual, ...chosen });
  return { sensors: withNeededParts(picked), choices };
}

function messageFrom(
  board: Board,
  { sensors, choices } = sensorsOf(board),
  ageOf = (_: Entity): Millis => 0,
): DeviceMessage {
  const all = sensors.flatMap(({ kind, part, entity, convert }) => {
    // A contact's last state would otherwise hold for as long as its board answers.
    const state = board.stateOf(entity) ?? (entity.type === "sensor" ? undefined : Number.NaN);
    if (state === undefined) return [];
    const ageMs = ageOf(entity);
    // The protocol has floats of 32 bits.
    return {
      kind,
      part,
      value: convert(Number(state.toPrecision(7))),
      ...(ageMs > 0 && { ageMs }),
    };
  });
  return {
    values: all.flatMap(({ kind, ...rest }) => (isKind(kind) ? { ...rest, kind } : [])),
    battery: all.find(({ kind }) => kind === "battery")?.value,
    signal: all.find(({ kind }) => kind === "signal")?.value,
    choices,
  };
}

/** Reports motion, contacts and leaks at once, and the other values at the interval. */
export function esphomeSensor(config: BaseConfig & LanConfig, deps: LanDeps): WirelessDriver {
  let link: ReturnType<typeof SharedBoard.open>;
  // A board keeps the last state of a sensor that has died, and tells it to each new connection.
  let measured = new Map<number, { readonly state: number | undefined; readonly atMs: Millis }>();
  const polled = polling(config, deps, async () => {
    const board = await link.reach();
    const nowMs = deps.clock.monotonicMs();
    const sensors = board.entities.filter(({ type }) => type === "sensor");
    measured = new Map(
      sensors.map((entity) => {
        const state = board.stateOf(entity);
        const known = measured.get(entity.key);
        return [entity.key, known && known.state === state ? known : { state, atMs: nowMs }];
      }),
    );
    const ageOf = ({ key }: Entity) => nowMs - (measured.get(key)?.atMs ?? nowMs);
    return messageFrom(board, sensorsOf(board, config.channels), ageOf);
  });
  return {
    ...polled,
    listen(reception) {
      link = SharedBoard.open(config, deps, (board, key) => {
        const entity = board.entities.find((one) => one.key === key);
        if (entity?.type === "sensor") {
          measured.set(key, { state: board.stateOf(entity), atMs: deps.clock.monotonicMs() });
          return;
        }
        const { sensors: all, choices } = sensorsOf(board, config.channels);
        const sensors = all.filter(({ entity }) => entity.key === key);
        if (sensors.length > 0) reception.hear(messageFrom(board, { sensors, choices }));
      });
      const stop = polled.listen(reception);
      return () => {
        link.close();
        return stop();
      };
    },
  };
}

export function esphomeSwitch(
  config: LanConfig & { readonly entity: string },
  deps: LanDeps,
): ActuatorDriver {
  const link = SharedBoard.open(config, deps, () => {});
  const reach = async () => {
    const board = await link.reach();
    const entity = board.switches().find(({ objectId }) => objectId === config.entity);
    if (entity === undefined)
      throw new Error(diagnose("esphome-no-switch", { name: config.entity }));
    const state = () => (["off", "on"] as const)[board.stateOf(entity) ?? -1];
    return { board, state };
  };
  return {
    hasTimer: false,
    async read() {
      const state = (await reach()).state();
      return state && { state };
    },
    async switch(wanted: Switched) {
      const { board, state } = await reach();
      board.client.command(entityId("switch", config.entity), { state: wanted === "on" });
      await board.waitFor(() => state() === wanted);
    },
    close: async () => link.close(),
  };
}

export function esphomeClimate(
  config: LanConfig & { readonly entity: string; readonly may_heat?: boolean },
  deps: LanDeps,
): ValveDriver {
  const { reach, close } = SharedBoard.open(config, deps, () => {});
  return airConditioner(config, {
    reach: async () => climateEntityOf(await reach(), config.entity),
    close,
  });
}

/**
 * Lists a device's sensors and actuators, and disconnects. Without its encryption key, only the
 * announcement tells of it. Rejects if no ESPHome answers.
 */
export async function probeEsphome(
  announced: Record<"address" | "host", string> &
    Partial<Record<"mac" | "key", string | undefined>>,
  timers: Timers,
): Promise<readonly Probed[]> {
  const { address, key: password } = announced;
  const host = announced.host.replace(/\.local$/, "");
  let board: Board;
  try {
    board = await Board.connect(address, { password }, timers);
  } catch (error) {
    const { mac } = announced;
    if (!(error instanceof KeyRefused && mac)) throw error;
    return [{ name: host, settings: { platform: "esphome", mac }, needsPassword: true }];
  }
  board.client.disconnect();
  const { friendlyName, hasDeepSleep } = board.client.deviceInfo() ?? {};
  const { mac } = board;
  const name = friendlyName || host;
  const needsPassword = password !== undefined;
  if (hasDeepSleep) return [sleeping(name)];

  // The other entities of an air conditioner are its options, and its own thermometers.
  const units = airConditionersOf(board).map((one, _, all) => ({
    name: all.length > 1 ? one.name || name : name,
    settings: { platform: "esphome_climate", kind: "cooling", mac, entity: one.objectId },
    needsPassword,
  }));
  if (units.length > 0) return units.slice(0, ACTUATORS_MAX);

  const switches = board.switches().map((one) => ({
    name: one.name,
    settings: { platform: "esphome_switch", kind: "switch", mac, entity: one.objectId },
    values: [{ kind: "relay" as const, value: board.stateOf(one) ?? Number.NaN }],
    needsPassword,
  }));
  const { values } = messageFrom(board);
  const sensor = { name, settings: { platform: "esphome", mac }, values, needsPassword };
  const { sensors, choices } = sensorsOf(board);
  const hasSensors = choices.length > 0 || sensors.some(({ kind }) => isKind(kind));
  if (!hasSensors && switches.length === 0) return [{ name: diagnose("found-unusable", { name }) }];
  return [...(hasSensors ? [sensor] : []), ...switches.slice(0, ACTUATORS_MAX)];
}
