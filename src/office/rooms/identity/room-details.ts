// Works out the details of each room, such as its name, floor and building. They come from
// administrators (`roomTable`), from the Pis' configuration files and from readings that scripts
// push. Each Pi publishes the last two in its only row of `configuredRoomsTable`, and `roomDetails`
// merges all of them.
//
// Each Pi has to decide which room its file means. Suppose that two files say "Kitchen", but name
// different buildings. The Pi that joined first gets the key `kitchen`, and the other chooses a key
// such as `kitchen-boston`. It publishes `{ room: "kitchen-boston", inFile: "kitchen" }`. Only the
// room from a Pi's file has `inFile`, and a room from a reading has the flag `pushed: 1`.

import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import { limitFault } from "#base/problems/fault";
import type { Service } from "#base/service";
import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import { SECOND_MS } from "#base/time/time";
import type { Author } from "#feature/author";
import type { BareNode, FeatureContext } from "#feature/feature";
import { ONLY } from "#mesh/tables/keys";
import { deviceTable } from "../../devices/tables.ts";
import { inOrderOfJoining } from "../../nodes/arrivals.ts";
import { nodesFeature } from "../../nodes/feature.ts";
import { nodeRoom } from "../../nodes/node-views.ts";
import { nodeTable } from "../../nodes/tables.ts";
import {
  CONFIGURED_ROOMS_MAX,
  configuredRoomsTable,
  confirmedRoomTable,
  roomTable,
} from "../tables.ts";
import type { KnownRoom, RoomDetails } from "../views.ts";
import { contradicts, type RoomPlace } from "./namesakes.ts";
import { type RoomInFile, roomOfFile } from "./room-of-file.ts";

type Office = Pick<BareNode, "replica" | "joinedAs">;
type ConfiguredRoom = Parameters<typeof configuredRoomsTable.encode>[0]["rooms"][number];

/**
 * Returns the details of all rooms, by key. An administrator's settings take precedence. Otherwise,
 * the Pis' configuration applies, and the Pi that joined first wins any conflict.
 */
export function roomDetails(office: Office): ReadonlyMap<string, RoomDetails> {
  const configured = inOrderOfJoining(office).flatMap((pi) => configuredBy(office, pi));
  const filesFirst = [
    ...configured.filter((room) => room.inFile),
    ...configured.filter((room) => !room.inFile),
  ];

  const found = new Map<string, RoomDetails>();
  for (const { room, name, floor, building } of filesFirst) {
    const given = Object.entries({ name, floor, building }).filter(([, text]) => text);
    found.set(room, { ...Object.fromEntries(given), ...found.get(room) });
  }
  for (const { key, value } of roomTable.rows(office.replica)) {
    const { deleted: _, ...details } = value;
    found.set(key, details);
  }
  return found;
}

/**
 * Returns the changes that keep Pis in their rooms when an administrator edits a room. If "Sales"
 * is renamed to "Support", a Pi whose file still says "Sales" would no longer recognise its room.
 * So we "confirm" the Pi's current room key in `confirmedRoomTable`, and the Pi keeps using it.
 */
export function changesToKeepPisInRooms(changes: readonly Change[], office: Office): Change[] {
  const { replica } = office;
  const written = roomTable.writtenBy(changes);
  if (written.length === 0) return [];

  const affected = new Set(written.flatMap(({ key, value }) => [key, roomKey(value?.name ?? key)]));
  return [...replica.origins()].flatMap(({ origin: pi }) => {
    const fromFile = configuredBy(office, pi).find((room) => room.inFile);
    if (fromFile === undefined || confirmedRoomTable.get(replica, pi) === fromFile.room) return [];

    const isAffected = affected.has(fromFile.room) || affected.has(fromFile.inFile ?? "");
    return isAffected ? confirmedRoomTable.change(pi, fromFile.room) : [];
  });
}

function configuredBy({ replica }: Office, pi: NodeId): readonly ConfiguredRoom[] {
  return configuredRoomsTable.get(replica, pi, ONLY)?.rooms ?? [];
}

/** How often to check whether this node has moved to another room. */
const CHECK_MS = 2 * SECOND_MS;
/** Changes to other Pis and rooms that arrive within this time are handled together. */
const GATHER_MS = 250;
const BY_FILE: Author = { kind: "root", name: "watercooler.yaml" };

/**
 * Decides which room this node's configuration file refers to, and publishes that room's details.
 * It also publishes the names of new rooms that pushed readings mention.
 */
export class RoomDirectory implements Service {
  /** The rooms that were last published, as JSON. */
  private written: string | undefined;
  /**
   * The room in the configuration file. Undefined if the file only has a key, which leaves nothing
   * to decide.
   */
  private readonly file: RoomInFile | undefined;
  /** The key of the room in the file. */
  private room: string;
  /** The key that this node used before. It is kept until the node's devices have been moved. */
  private formerRoom: string | undefined;
  private isStopped = false;
  private cancelDecision: (() => void) | undefined;
  private readonly context: FeatureContext;

  constructor(context: FeatureContext) {
    this.context = context;
    const { node, roomNames } = context.config;
    const { room, floor, building } = node;
    const name = roomNames.get(room);
    this.file = (name ?? floor ?? building) ? { name: name ?? room, floor, building } : undefined;

    this.room = room;
    this.decide(this.roomOfLastRun());
  }

  start(): void {
    const { mesh, replica } = this.context;
    replica.onKeyChange([roomTable, confirmedRoomTable, configuredRoomsTable, nodeTable], () =>
      this.decideSoon(),
    );

    this.moveDevicesAndPublish();
    mesh.every(CHECK_MS, () => this.moveDevicesAndPublish());
  }

  stop(): void {
    this.isStopped = true;
    this.cancelDecision?.();
  }

  /** Keeps the name and place of a new room that a pushed reading mentions. */
  name(room: string, details: RoomPlace & { readonly name: string }): void {
    this.writeConfigured([{ room, ...details, pushed: 1 }]);
  }

  /**
   * Schedules a new decision promptly, because until then readings may count for the wrong room.
   */
  private decideSoon(): void {
    if (this.file === undefined || this.isStopped) return;

    this.cancelDecision ??= this.context.timers.set(GATHER_MS, () => {
      this.cancelDecision = undefined;
      this.decide(this.room);
      this.moveDevicesAndPublish();
    });
  }

  private moveDevicesAndPublish(): void {
    this.moveDevices();
    this.writeConfigured();
  }

  /**
   * Returns the room key that this node used before it restarted, or undefined if the file now
   * names a different room. Merely adding a floor or a building doesn't make it a different room.
   */
  private roomOfLastRun(): string | undefined {
    const { replica, self, config } = this.context;
    const { room: inFile } = config.node;
    const published = configuredBy(this.context, self).find((room) => room.inFile);
    if (published === undefined) return nodeRoom(replica, self) === inFile ? inFile : undefined;

    return published.inFile === inFile && !contradicts(published, config.node)
      ? published.room
      : undefined;
  }

  /** Chooses the key for the room in the file. `currentKey` is the key that was used so far. */
  private decide(currentKey: string | undefined): void {
    if (this.file === undefined) return;

    const { context } = this;
    const { replica, self } = context;
    const pis = inOrderOfJoining(context);
    const rows = roomTable.rows(replica);
    this.room = roomOfFile(this.file, currentKey, {
      stored: new Map(rows.map(({ key, value }) => [key, { room: key, ...value }])),
      ofEarlierPis: pis.slice(0, pis.indexOf(self)).flatMap((pi) => this.roomOfOtherPi(pi)),
      confirmed: confirmedRoomTable.get(replica, self),
    });

    if (currentKey !== undefined && currentKey !== this.room) this.formerRoom = currentKey;
    context.use(nodesFeature).naming.setConfiguredRoom(this.room);
  }

  /** Returns another Pi's room, or an empty array (for `flatMap`) if its room is unknown. */
  private roomOfOtherPi(pi: NodeId): KnownRoom | [] {
    const fromFile = configuredBy(this.context, pi).find((configured) => configured.inFile);
    const room = fromFile?.room ?? nodeRoom(this.context.replica, pi);
    return room === ""
      ? []
      : { room, name: fromFile?.name, floor: fromFile?.floor, building: fromFile?.building };
  }

  /** Moves this node's devices along with it when it has decided on a different room. */
  private moveDevices(): void {
    const { context, formerRoom: left, room } = this;
    this.formerRoom = undefined;
    // `naming.room` is the room that this node is really in. It differs from the room in the file
    // if an administrator has moved the node, and the devices then stay where they are.
    if (left === undefined || context.use(nodesFeature).naming.room !== room) return;

    context.log.write("info", `the configured room has changed from ${left} to ${room}`);
    for (const { key, value } of deviceTable.rows(context.replica)) {
      if (value.pi !== context.self || value.room !== left) continue;
      deviceTable.set(context, key, { ...value, room }, BY_FILE);
    }
  }

  /** Publishes this node's own rooms and those from pushed readings, if they have changed. */
  private writeConfigured(added: readonly ConfiguredRoom[] = []): void {
    const { context } = this;
    const fromFile = this.ownRooms();
    const pushed = [...added, ...configuredBy(context, context.self)].filter(
      (configured) => configured.pushed && !fromFile.some(({ room }) => room === configured.room),
    );
    const rooms = [...fromFile, ...pushed];

    const [firstDropped] = rooms.splice(CONFIGURED_ROOMS_MAX);
    if (firstDropped)
      context.counters.reached(limitFault("too-many-rooms", { room: firstDropped.room }));

    const text = JSON.stringify(rooms);
    if (text === this.written) return;
    if (rooms.length === 0) configuredRoomsTable.delete(context, ONLY);
    else configuredRoomsTable.set(context, ONLY, { rooms });
    this.written = text;
  }

  /**
   * Returns the room in the configuration file. If this node has been moved to another room, that
   * room is included too, with the floor and building from the file.
   */
  private ownRooms(): ConfiguredRoom[] {
    if (this.file === undefined) return [];

    const { room, context } = this;
    const { floor, building, room: inFile } = context.config.node;
    // A room with a longer key, such as `kitchen-boston`, should still be called "Kitchen".
    const defaultName = room === inFile ? undefined : nameOfRoomKey(inFile);
    const name = context.config.roomNames.get(inFile) ?? defaultName;
    const fromFile = { room, name, floor, building, inFile };

    const { room: present } = context.use(nodesFeature).naming;
    const isMoved = present !== room && (floor ?? building) !== undefined;
    return isMoved ? [fromFile, { room: present, floor, building }] : [fromFile];
  }
}
