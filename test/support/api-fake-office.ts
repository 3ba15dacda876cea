import type { Change } from "#base/change";
import { Counters } from "#base/counters";
import { type NodeId, nodeIdOfKey, parseAddress } from "#base/id";
import type { Log } from "#base/log";
import type { Problem } from "#base/problems/problem";
import { type Kind, unitOf } from "#base/readings/kind";
import { err, ok, type Result } from "#base/result";
import type { MetricScope, Urgency, WriteRefusal } from "#base/service";
import type { Clock } from "#base/time/time";
import { systemTimers } from "#base/time/timers";
import type { Caller, RequestSender, Role } from "#feature/caller";
import type { ChangeListener, Feature, FeatureContext } from "#feature/feature";
import { instant } from "#feature/fields";
import { operation } from "#feature/operation";
import { accessFeature } from "#office/access/feature";
import { accessSchema, changesBody } from "#office/access/schemas";
import { alertsFeature } from "#office/alerts/feature";
import { askFeature } from "#office/ask/feature";
import type { AskServices } from "#office/ask/view";
import { calendarsFeature } from "#office/calendars/feature";
import type { BookingsDocument } from "#office/calendars/schemas";
import type { SwitchWish } from "#office/control/changes";
import { controlFeature } from "#office/control/feature";
import type { OutputView } from "#office/control/output-views";
import type { Outputs } from "#office/control/outputs";
import { switchTable } from "#office/control/tables";
import { devicesFeature } from "#office/devices/feature";
import { historyFeature } from "#office/history/feature";
import type { History } from "#office/history/history";
import type { HistorySpaceDocument } from "#office/history/schemas";
import { networkFeature } from "#office/network/feature";
import type { HostDocument, SubnetDocument } from "#office/network/schemas";
import { nodesFeature } from "#office/nodes/feature";
import type { NodeView } from "#office/nodes/nodes";
import type { MeshDocument } from "#office/nodes/schemas";
import { overviewFeature } from "#office/overview/feature";
import { peopleFeature } from "#office/people/feature";
import type { People } from "#office/people/people";
import { roomsFeature } from "#office/rooms/feature";
import { Rooms } from "#office/rooms/office-rooms";
import type { Targets } from "#office/rooms/targets/targets";
import type { FullRoomView, ReadingView } from "#office/rooms/views";
import { sensorsFeature } from "#office/sensors/feature";
import type { PushedReading } from "#office/sensors/sensors";
import { settingsFeature } from "#office/settings/feature";
import { statusFeature } from "#office/status/feature";
import type { HealthDocument, SelfDocument } from "#office/status/schemas";
import { limitsOf } from "#office/thermostats/comfort";
import { membersFeature } from "#trust/members/feature";
import { Site } from "./office-site.ts";

export const WALL_MS = Date.UTC(2026, 10, 21, 9, 30);

export function idOf(number: number): NodeId {
  return nodeIdOfKey(new Uint8Array(32).fill(number));
}

export function reading(over: Partial<ReadingView> & { kind: Kind }): ReadingView {
  return {
    node: idOf(1),
    sensor: "kitchen-pi/climate",
    sensorKey: "climate",
    room: "kitchen",
    value: 21.5,
    unit: unitOf(over.kind),
    atWallMs: WALL_MS,
    ageMs: 2_000,
    stale: false,
    simulated: false,
    ...over,
  };
}

export function node(number: number, name: string, over: Partial<NodeView> = {}): NodeView {
  const address = parseAddress(`192.0.2.${number}:7946`);
  return {
    id: idOf(number),
    name,
    room: name.replace("-pi", ""),
    version: "0.1.0",
    addresses: address === undefined ? [] : [address],
    api: [`http://192.0.2.${number}:8080`],
    state: "alive",
    ageMs: 1_000 * number,
    links: [],
    ...over,
  };
}

const automatic = {
  mode: "automatic",
  because: "Temperature is 21.5 °C, and the target is 21 °C.",
  reason: { type: "within", kind: "temperature", value: 21.5, limit: 20.7, target: 21 },
} as const;

export function output(over: Partial<OutputView> = {}): OutputView {
  return {
    pi: idOf(1),
    node: "kitchen-pi",
    output: "heater",
    name: over.output ?? "heater",
    room: "kitchen",
    kind: "heating",
    wanted: over.state === undefined ? "off" : over.state,
    sent: over.state === undefined ? "off" : over.state,
    state: "off",
    since: instant(WALL_MS),
    ...automatic,
    longestRunMs: 4 * 3_600_000,
    ...over,
  };
}

interface Services {
  people: People;
  targets: Targets;
  history: History;
  outputs: Outputs;
}

/** The methods of a service that a test needs. */
export type FakeService<K extends keyof Services> = Partial<Services[K]>;

const HISTORY_SPACE: HistorySpaceDocument = {
  since: "2025-03-01T00:00:00.000Z",
  minutes_since: "2025-12-01T00:00:00.000Z",
  used_bytes: 2 ** 28,
  max_bytes: 2 ** 29,
  outlook: "filling",
  days_left: 120,
};

const refused = () => err({ status: 409 as const, detail: "this fake office does not support it" });

const fakeAccess: Feature<FakeOffice> = {
  create: () => undefined,
  operations: [
    operation({
      at: "GET /v1/access",
      summary: "The caller's role",
      needs: "nothing",
      returns: accessSchema,
      run: ({ caller: { kind, role, challenge } }) => ({
        office: idOf(9),
        challenge,
        time: new Date().toISOString(),
        has_owner: true,
        visitors: role === "view" || role === "none" ? role : ("use" as const),
        recovery_key: "saved" as const,
        owner: { name: "Olivia", key: idOf(8) },
        administrators: [],
        you: { kind, role, name: null, is_owner: false, room: null, floor: null, ends: null },
      }),
    }),
    operation({
      at: "POST /v1/changes",
      summary: "Unsigned changes",
      needs: "use",
      body: changesBody,
      run: ({ body, caller }) => caller.change(body.changes),
    }),
  ],
};

/**
 * An office whose views a test sets by hand, for states that real features reach slowly or never.
 * Parts that it does not set are empty or refuse writes. Prefer `MemoryOffice`.
 */
export class FakeOffice {
  problemList: readonly Problem[] = [];
  health: HealthDocument = { status: "ok", problems: [] };
  nodeList: readonly NodeView[] = [node(1, "kitchen-pi")];
  readingList: readonly ReadingView[] = [reading({ kind: "temperature" })];
  devices: readonly HostDocument[] = [];
  digest = "00ff".repeat(16);
  role: Role = "administrator";
  readonly changes: Change[] = [];
  readonly pushed: PushedReading[] = [];
  people: FakeService<"people"> = {
    list: () => [],
    caller: () => undefined,
    hostOf: async () => undefined,
  };
  targets: FakeService<"targets"> = { get: () => undefined, before: () => null, set: refused };
  outputList: readonly OutputView[] = [];
  bookingList: readonly BookingsDocument[] = [];
  history: FakeService<"history"> = {
    chart: async (wanted) => ({ ...wanted, points: [] }),
    segments: () => [],
    roomsWith: () => [],
    drawRooms: async () => true,
  };
  readonly outputs: FakeService<"outputs"> = {
    all: () => this.outputList,
    find: (room, output) => this.changeOutput(room, output, {}),
    ticketOf: () => "",
    isAsked: () => false,
    receipts: () => ok([]),
  };
  private readonly listeners = new Set<(topics: ReadonlySet<string>, urgency: Urgency) => void>();

  self(): SelfDocument {
    const [own = node(1, "kitchen-pi")] = this.nodeList;
    return {
      id: own.id,
      name: own.name,
      room: own.room,
      version: own.version,
      started: new Date(WALL_MS).toISOString(),
      uptime_s: 61.2,
      addresses: own.addresses,
      office_url: null,
      language: null,
      degrees: "C",
      time_zone: this.zone(),
    };
  }

  nodes = () => this.nodeList;
  readings = () => this.readingList;
  network = () => this.devices.map((device) => ({ ...device }));
  subnets = (): readonly SubnetDocument[] => [];
  facts = () => [];
  problems = () => this.problemList;
  zone = () => "UTC";
  halfLifeMs = () => 600_000;
  comfortIn = () => ({ limits: limitsOf([], { temperatures: [] }), applies: true });
  report = async () => [];
  bookings = () => [];

  mesh(): MeshDocument {
    const name = this.nodeList.find(({ id }) => id === idOf(2))?.name ?? idOf(2).slice(-8);
    return {
      mesh: idOf(9),
      self: idOf(1),
      active: [idOf(2)],
      passive: [idOf(3)],
      nodes: this.nodeList.length,
      digest: this.digest,
      agreement: { state: "all-agree", agreeing: this.nodeList.length },
      entries: 12,
      broadcast: { eager: [idOf(2)], lazy: [] },
      links: [
        {
          id: idOf(2),
          name,
          address: "192.0.2.2:7946",
          wire: null,
          rtt_ms: 1.3,
          bytes_in: 10,
          bytes_out: 20,
        },
      ],
    };
  }

  rooms(): readonly FullRoomView[] {
    const byRoom = new Map<string, ReadingView[]>();
    for (const one of this.readingList) {
      const known = byRoom.get(one.room);
      if (known === undefined) byRoom.set(one.room, [one]);
      else known.push(one);
    }
    const sorted = [...byRoom].sort(([left], [right]) => (left < right ? -1 : 1));
    return sorted.map(([room, readings]) => {
      const motions = readings.filter(({ kind }) => kind === "motion");
      const motion = motions.length === 0 ? undefined : motions.some(({ value }) => value === true);
      const facts = { advice: [], calendar: undefined, followedTargets: ["temperature"] } as const;
      return { room, readings, targets: [], ...facts, motion, count: undefined };
    });
  }

  /** An output is switched at once. */
  private obey({ key, value }: Change): void {
    const at = switchTable.keyOf(key);
    if (at === undefined) return;
    const { state, forMs: leftMs = 3_600_000 } = value as SwitchWish;
    const who = "an administrator";
    const until = instant(Date.now() + leftMs);
    const byHand = { mode: "by-hand", who, until, reason: { type: "by-hand", who } } as const;
    const view = state === "auto" ? { ...automatic, state: "off" as const } : { ...byHand, state };
    this.changeOutput(at.room, at.output, { ...view, wanted: view.state, sent: view.state });
  }

  private changeOutput(
    room: string,
    output: string,
    change: Partial<OutputView>,
  ): Result<OutputView, WriteRefusal> {
    const isIt = (one: OutputView) => one.room === room && one.output === output;
    const known = this.outputList.find(isIt);
    if (known === undefined) return err({ status: 404, detail: `${room} has no ${output}` });
    const { who: _, until: __, ...before } = known;
    const changed = Object.keys(change).length === 0 ? known : { ...before, ...change };
    this.outputList = this.outputList.map((one) => (isIt(one) ? changed : one));
    this.changed("outputs");
    return ok(changed);
  }

  checkSpace = () => ok(undefined);

  push(readings: readonly PushedReading[]): Result<void, WriteRefusal> {
    this.pushed.push(...readings);
    return ok(undefined);
  }

  subscribe(listener: (topics: ReadonlySet<string>, urgency: Urgency) => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  changed(...topics: string[]): void {
    for (const listener of this.listeners) listener(new Set(topics), "urgent");
  }

  /** Reports new values of slow kinds. */
  measured(): void {
    for (const listener of this.listeners) listener(new Set(["rooms"]), "routine");
  }

  /** Every sender has `role`, with or without a key. */
  callerOf(sender: RequestSender): Caller {
    const { role } = this;
    return {
      ...sender,
      kind: role === "administrator" ? role : "visitor",
      role,
      host: async () => undefined,
      change: async (changes) => {
        for (const one of changes) this.obey(one);
        this.change(changes);
      },
    };
  }

  /** Takes the changes that the page sends. Replace it to apply or refuse them. */
  change = (changes: readonly Change[]): void => void this.changes.push(...changes);

  /** The features that the API serves. Each call reads the current state of this office. */
  context(clock: Clock, log: Log): FeatureContext {
    const { targets, history, outputs } = this;
    const network = {
      isShared: () => false,
      subnets: () => this.subnets(),
      list: () => this.network(),
    };
    const people = { ...this.people, network };
    const status = { view: () => this.mesh() };
    const members = { documents: () => [], codes: () => [] };
    const { replica } = new Site(1, "kitchen-pi");
    const rooms = {
      list: () => this.rooms(),
      readings: () => this.readings(),
      targets,
      context: { replica },
      directory: { name: () => {} },
    };
    // With its type, so that the compiler says when questions need more of the office.
    const asked: Pick<AskServices, "office"> = { office: this };
    const pushed = { find: (id: string) => ({ id }), open: async () => {} };
    const features = new Map<Feature, unknown>([
      [nodesFeature, { list: () => this.nodes(), status }],
      [devicesFeature, { roomOf: () => "kitchen" }],
      [sensorsFeature, { sensors: this, pushed }],
      [networkFeature, network],
      [peopleFeature, people],
      [roomsFeature, rooms],
      [overviewFeature, { rooms }],
      [statusFeature, { view: () => this.self(), health: () => this.health }],
      [alertsFeature, { list: () => this.problems(), listNow: () => this.problems() }],
      [historyFeature, { space: () => HISTORY_SPACE, ...history }],
      [controlFeature, { outputs }],
      [askFeature, { ...asked, people, history, outputs, thermostats: { all: () => [] } }],
      [calendarsFeature, { list: () => this.bookingList }],
      [membersFeature, { members }],
      [fakeAccess, this],
    ]);
    const access = { networks: [], host_names: [] };
    const settings = { now: { neighbours: { record: "all" }, office: { degrees: "C" }, access } };
    const callerOf = (sender: RequestSender) => ok(this.callerOf(sender));
    const unrouted = new Map<Feature, unknown>([
      [settingsFeature, settings],
      [accessFeature, { callerOf }],
    ]);
    const context = {
      self: idOf(1),
      replica,
      version: "0.1.0",
      clock,
      log,
      counters: new Counters(log, clock),
      timers: systemTimers,
      features,
      use: (feature: Feature) => unrouted.get(feature) ?? features.get(feature),
      subscribe: (listener: ChangeListener) => this.subscribe(listener),
      metrics: (scope: MetricScope) => [
        ...Rooms.prototype.metrics.call({ ...rooms, context: { self: idOf(1) } }, scope),
      ],
    };
    return context as unknown as FeatureContext;
  }
}
