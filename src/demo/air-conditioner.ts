// A fake air conditioner with an ESPHome board, for the demo's open space. It runs in the demo's
// process, and the real driver talks to it through ESPHome's native API, without encryption.
//
// That API uses Protocol Buffers. The helpers at the end of this file encode the few types of field
// that we need, and take the field's number as their first argument.

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { SECOND_MS } from "#base/time/time";
import type { ActuatorDocument } from "#office/control/schemas";
import { AIR_CONDITIONER } from "./offices/small.ts";
import type { PiProcess } from "./pi-process.ts";

/** A MAC address from the range that is reserved for documentation (RFC 7042). */
const MAC = "00:00:5e:00:53:fe";
const NAME = "Air conditioner";
const ENTITY = "air_conditioner";
const ANSWER = { msMax: 30 * SECOND_MS, pollMs: 100 };

/** The numbers of messages and constants in ESPHome's `api.proto`. */
const REQUEST = { hello: 1, disconnect: 5, ping: 7, info: 9, list: 11, states: 20, climate: 48 };
const REPLY = { hello: 2, disconnect: 6, ping: 8, info: 10, listed: 19, entity: 46, state: 47 };
const MODE = { off: 0, cool: 2 };
const ACTION = { off: 0, cooling: 2, idle: 4 };
/** The Protocol Buffers wire type of a four-byte value. */
const FIXED_32 = 5;
/** The compressor starts this far above the setpoint, and stops as far below it. */
const SWING_DEGC = 0.2;

/** Serves the unit on loopback until `ended` aborts, and adds it to the office through `pi`. */
export async function addAirConditioner(pi: PiProcess, ended: AbortSignal): Promise<void> {
  const room = pi.rooms.find(({ name }) => name === AIR_CONDITIONER.room);
  const unit = new SplitUnit(() => room?.temperature ?? Number.NaN);
  const server = createServer((socket) => serve(socket, unit));
  await once(server.listen({ port: 0, host: "127.0.0.1", signal: ended }), "listening");

  await pi.send("PUT", `/v1/devices/${AIR_CONDITIONER.id}`, {
    platform: "esphome_climate",
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    mac: MAC,
    entity: ENTITY,
    name: NAME,
    room: AIR_CONDITIONER.room,
  });
}

/**
 * Waits until the unit has responded, and then lets the room's thermostat control it. Until then, a
 * new unit only follows its remote control. Rejects if the unit doesn't respond in time.
 */
export async function turnOnCooling(pi: PiProcess, signal: AbortSignal): Promise<void> {
  const { id, room } = AIR_CONDITIONER;
  const deadlineMs = performance.now() + ANSWER.msMax;
  while (!(await pi.get<ActuatorDocument>(`/v1/actuators/${room}/${id}`))?.unit_mode) {
    if (performance.now() > deadlineMs)
      throw new Error("The simulated air conditioner didn't respond. Start the demo again.");
    await delay(ANSWER.pollMs, undefined, { signal });
  }

  await pi.send("PATCH", `/v1/thermostats/${room}`, { mode: "cool" });
}

/**
 * Answers the frames that arrive on a socket. A frame consists of a zero byte, the length, the type
 * and the fields. All lengths and types used here fit into one byte.
 */
function serve(socket: Socket, unit: SplitUnit): void {
  let unread = Buffer.alloc(0);
  socket.on("error", () => {});
  socket.on("data", (bytes: Buffer) => {
    unread = Buffer.concat([unread, bytes]);
    while (unread.length >= 3 && unread.length >= 3 + unread.readUInt8(1)) {
      const end = 3 + unread.readUInt8(1);
      socket.write(Buffer.from(unit.answer(unread.readUInt8(2), unread.subarray(3, end))));
      unread = unread.subarray(end);
    }
  });
}

/** A cooling-only unit that regulates itself by the temperature at its air intake. */
class SplitUnit {
  private mode = MODE.off;
  private setpoint = 24;
  private isCooling = false;

  constructor(private readonly intakeDegC: () => number) {}

  answer(type: number, fields: Buffer): readonly number[] {
    switch (type) {
      case REQUEST.hello:
        return frame(REPLY.hello, integer(1, 1), integer(2, 14));
      case REQUEST.info:
        return frame(REPLY.info, text(2, "open-space-ac"), text(3, MAC));
      case REQUEST.list:
        return [...describeEntity(), ...frame(REPLY.listed)];
      case REQUEST.states:
        return this.state();
      case REQUEST.ping:
        return [...this.state(), ...frame(REPLY.ping)];
      case REQUEST.climate:
        this.applyCommand(decodeFields(fields));
        return this.state();
      case REQUEST.disconnect:
        return frame(REPLY.disconnect);
      default:
        return [];
    }
  }

  /** Fields 2 and 4 say whether the command has a mode and a setpoint. */
  private applyCommand(command: ReadonlyMap<number, number>): void {
    if (command.get(2)) this.mode = command.get(3) ?? MODE.off;
    if (command.get(4)) this.setpoint = command.get(5) ?? this.setpoint;
  }

  private state(): readonly number[] {
    const degC = this.intakeDegC();
    const limit = this.setpoint + (this.isCooling ? -SWING_DEGC : SWING_DEGC);
    this.isCooling = this.mode === MODE.cool && degC > limit;

    const resting = this.mode === MODE.off ? ACTION.off : ACTION.idle;
    const action = integer(8, this.isCooling ? ACTION.cooling : resting);
    const temperatures = [...float(3, degC), ...float(4, this.setpoint)];
    return frame(REPLY.state, float(1, 1), integer(2, this.mode), temperatures, action);
  }
}

/**
 * Describes a climate entity that has a thermometer, two modes and a range of setpoints in half
 * degrees, and that reports its current action.
 */
function describeEntity(): readonly number[] {
  const names = [...text(1, ENTITY), ...float(2, 1), ...text(3, NAME)];
  const modes = [...integer(7, MODE.off), ...integer(7, MODE.cool)];
  const range = [...float(8, 16), ...float(9, 30), ...float(10, 0.5)];
  return frame(REPLY.entity, names, integer(5, 1), modes, range, integer(12, 1));
}

function frame(type: number, ...fields: readonly number[][]): number[] {
  return [0, fields.flat().length, type, ...fields.flat()];
}

function integer(field: number, value: number): number[] {
  return [field * 8, value];
}

function text(field: number, value: string): number[] {
  return [field * 8 + 2, value.length, ...Buffer.from(value)];
}

/** Encodes a 32-bit float. This is also used for the entity's key, which can be any four bytes. */
function float(field: number, value: number): number[] {
  const bytes = Buffer.alloc(4);
  bytes.writeFloatLE(value);
  return [field * 8 + FIXED_32, ...bytes];
}

/** Decodes the values in a command, and returns them by field number. */
function decodeFields(fields: Buffer): ReadonlyMap<number, number> {
  const numbers = new Map<number, number>();
  for (let offset = 0; offset < fields.length; ) {
    const tag = fields.readUInt8(offset);
    const isFloat = tag % 8 === FIXED_32;
    const end = offset + (isFloat ? 5 : 2);
    if (end > fields.length) break;

    numbers.set(tag >> 3, isFloat ? fields.readFloatLE(offset + 1) : fields.readUInt8(offset + 1));
    offset = end;
  }
  return numbers;
}
