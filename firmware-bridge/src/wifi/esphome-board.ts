// One connection to a board that runs ESPHome, over its native API. The board lists its sensors and
// switches as "entities", and then pushes their states. `esphome.ts` builds the drivers on this.

import {
  EncryptionKeyInvalidError,
  EncryptionRequiredError,
  type Entity,
  EntityCategory,
  EspHomeClient,
  entityId,
} from "esphome-client";
import { reasonOf } from "#base/http-request";
import { splitAddress } from "#base/id";
import { parseMac } from "#base/mac";
import { diagnose } from "#base/problems/diagnoses";
import { fault } from "#base/problems/fault";
import { FaultError, settingFault } from "#base/problems/fault-error";
import { pause, withDeadline } from "#base/time/deadline";
import { SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";
import { addressTakenError } from "../actuators/plug.ts";

/** The timeout for connecting, and for a ping. */
const TIMEOUT_MS = 4 * SECOND_MS;
/** How `waitFor` polls. The firmware collects new states for 100 ms before it sends them. */
const STATE_WAIT = { steps: 20, stepMs: 50 };
/**
 * A malicious device could fill our memory with entities, images or requests, so we disconnect
 * after this many frames. State changes and responses to our pings don't count.
 */
const FRAMES_MAX = 500;
const FRAME_BYTES_MAX = 4_096;
/** State changes beyond this rate count towards `FRAMES_MAX`, so that a flood is cut off too. */
const CHANGES_PER_SECOND_MAX = 2_000;

const ignore = () => {};

/** The encryption key is missing or wrong, or the board doesn't use encryption. */
export class KeyRefused extends FaultError {}

export class Board {
  /**
   * The supported entities. Those with duplicate names are omitted, as the library confuses them.
   */
  readonly entities: readonly Entity[];
  readonly client: EspHomeClient;
  readonly mac: string;
  private readonly timers: Timers;
  private readonly frames: { count: number };

  private constructor(
    client: EspHomeClient,
    mac: string,
    timers: Timers,
    frames: { count: number },
  ) {
    this.client = client;
    this.mac = mac;
    this.timers = timers;
    this.frames = frames;
    const listed = client.entitiesByDevice(undefined);
    this.entities = listed.filter(
      (entity) =>
        ["sensor", "binary_sensor", "switch", "climate"].includes(entity.type) &&
        !listed.some((other) => other !== entity && other.key === entity.key),
    );
  }

  /**
   * Connects, and waits for the initial states. `password` is the encryption key, which the
   * handshake doesn't reveal to an impostor. Rejects with a one-line message that says what to do.
   */
  static async connect(
    address: string,
    { mac, password }: { readonly mac?: string; readonly password?: string | undefined },
    timers: Timers,
  ): Promise<Board> {
    const abort = new AbortController();
    const frames = { count: 0 };

    // The library calls this metrics hook for each frame (message), which lets us enforce our
    // limit.
    const increment = (metric: string) => {
      if (metric !== "frames.received" || ++frames.count < FRAMES_MAX) return;
      abort.abort();
      client.disconnect();
    };

    const client: EspHomeClient = new EspHomeClient({
      ...(splitAddress(address) ?? { host: address }),
      psk: password ?? null,
      clientId: "Watercooler",
      reconnect: false,
      keepAlive: false,
      maxFrameBytes: FRAME_BYTES_MAX,
      logger: { debug: ignore, info: ignore, warn: ignore, error: ignore },
      metrics: { increment, timing: ignore, gauge: ignore },
    });

    // `increment` counts every frame, so undo that for ordinary state changes. Each entity's first
    // state stays counted, which limits the number of entities.
    const reportedEntityKeys = new Set<number>();
    let changesThisSecond = 0;
    const resetChangeCount = () => {
      changesThisSecond = 0;
    };
    client.on("telemetry", ({ key }) => {
      if (!reportedEntityKeys.has(key)) {
        reportedEntityKeys.add(key);
        return;
      }

      if (changesThisSecond === 0) timers.set(SECOND_MS, resetChangeCount);
      if (++changesThisSecond <= CHANGES_PER_SECOND_MAX) frames.count--;
    });

    const cancel = timers.set(TIMEOUT_MS, () => abort.abort());
    try {
      await client
        .connect({ signal: abort.signal })
        .catch((error) => throwConnectionError(address, error));
      // The library silently continues without encryption if the board doesn't offer it.
      if (password !== undefined && !client.isEncrypted) {
        throw new KeyRefused(settingFault("board-key-unused"));
      }

      const boardMac = parseMac(client.deviceInfo()?.macAddress ?? "");
      if (boardMac === undefined || (mac && boardMac !== parseMac(mac)))
        throw addressTakenError(address);

      const board = new Board(client, boardMac, timers, frames);
      await board.waitFor(() => board.entities.every((entity) => board.latest(entity)));
      return board;
    } catch (error) {
      client.disconnect();
      throw error;
    } finally {
      cancel();
    }
  }

  /** Returns the ordinary switches, without those that restart or configure the board. */
  switches(): readonly Entity[] {
    return this.entities.filter((entity) => entity.type === "switch" && !hasCategory(entity));
  }

  /** Returns the last state, with 1 for on and NaN for a failure, or undefined if there is none. */
  stateOf(entity: Entity): number | undefined {
    const event = this.latest(entity);
    // The protocol leaves out 0 and false.
    return !event || event.missingState ? undefined : Number(event.state ?? 0);
  }

  /** Rejects if the board doesn't respond. A response confirms that its last states are current. */
  async ping(): Promise<void> {
    const answer = this.client.once("heartbeat");
    this.client.sendPing();
    const reason = () => diagnose("esphome-silent");
    await withDeadline(this.timers, TIMEOUT_MS, answer, reason);
    // The response doesn't count towards `FRAMES_MAX`.
    this.frames.count--;
  }

  /** Waits until `isDone` returns true. After one second, it resolves anyway. */
  async waitFor(isDone: () => boolean): Promise<void> {
    const { steps, stepMs } = STATE_WAIT;
    for (let step = 0; step < steps && !isDone(); step++) await pause(this.timers, stepMs);
  }

  private latest({ type, objectId }: Entity) {
    return this.client.latest(entityId(type as "sensor", objectId));
  }
}

/** Whether an entity is for configuration or diagnostics, rather than for everyday use. */
export function hasCategory({ entityCategory = EntityCategory.NONE }: Entity): boolean {
  return entityCategory !== EntityCategory.NONE;
}

function throwConnectionError(address: string, error: unknown): never {
  if (error instanceof EncryptionRequiredError || error instanceof EncryptionKeyInvalidError) {
    throw new KeyRefused(settingFault("board-key-missing"));
  }
  throw new FaultError(fault("device-unreachable", { address, reason: reasonOf(error) }));
}
