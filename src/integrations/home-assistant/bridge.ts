import { reasonOf } from "#base/http-request";
import { type Fault, fault } from "#base/problems/fault";
import { rendezvous } from "#base/rendezvous";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { MqttSettings } from "#config/integrations/home-assistant";
import type { Integration, IntegrationContext } from "../context.ts";
import { Attempts, pauseMs } from "../delivery.ts";
import type { IntegrationDocument } from "../schemas.ts";
import { type BrokerLink, type BrokerMessage, brokerOpener, type OpenBroker } from "./broker.ts";
import { Commands } from "./commands.ts";
import {
  type DiscoverySettings,
  devicesOf,
  messagesOf,
  roomDevicesOf,
  sensorDevicesOf,
} from "./devices.ts";
import { Retained, type RetainedMessage } from "./retained.ts";
import { Topics } from "./topics.ts";

const UPDATE_MS = SECOND_MS;
/** By then, the other nodes have said whether they have the broker configured too. */
const SOON_MS = SECOND_MS / 4;
/** Changes within this time are published together. */
const GATHER_MS = 100;
/**
 * A large office is polled as a whole less often: from 500 devices on, every 30 s. Such a poll
 * computes all rooms, and finds slow values and what time has changed, such as a schedule.
 */
const POLL_MS = { perDevice: 60, max: 30 * SECOND_MS };
/** Single devices are updated less often when there are many: 500 once a minute. */
const MS_PER_SENSOR_DEVICE = 120;
/** The longest pause between attempts to connect. */
const PAUSE_MS_MAX = 30 * SECOND_MS;
/** A refused login is tried again after this, in case somebody fixed it. */
const LOGIN_PAUSE_MS = MINUTE_MS;
/** The standby node waits this long for the retained status of the publishing node. */
const LISTEN_MS = 2 * SECOND_MS;
/**
 * After this time a node has received all rooms, so it can delete the devices of others.
 */
const DELETE_AFTER_MS = 10 * SECOND_MS;

/** Every broker accepts client ids of up to 23 characters (MQTT 3.1.1, section 3.1.3.1). */
const CLIENT_DIGITS = 8;

const ONLINE = "online";
const OFFLINE = "offline";

interface ActiveLink {
  readonly slot: 0 | 1;
  link: BrokerLink | undefined;
  /** Undefined until it is connected. */
  connectedMs: Millis | undefined;
  /** The status in the topic of the first slot. */
  firstStatus: string;
  /** Since when this node publishes. Undefined while it is on standby. */
  publishingMs: Millis | undefined;
  /** When to poll the whole office next. 0 after urgent news that is not about single rooms. */
  pollMs: Millis;
  /** When a message that has been held back is due. */
  dueMs: Millis;
  /** The rooms with urgent news since the last poll. */
  readonly changedRooms: Set<string>;
}

export function create(settings: MqttSettings, context: IntegrationContext): Integration {
  return new Bridge(settings, context, brokerOpener(settings));
}

/**
 * Publishes the state of the whole mesh to an MQTT broker, with Home Assistant's discovery.
 *
 * Two nodes connect to the broker: rendezvous hashing chooses them among those that have it
 * configured. Each has a slot: a topic that it sets to "online", and that its will sets to
 * "offline". The first node publishes. The second is on standby, and publishes while the first slot
 * is not online. So the broker reports a dead node long before the mesh is sure of it. For a moment
 * both can publish, which is harmless, because they publish the same retained state.
 */
export class Bridge implements Integration {
  private readonly host: string;
  private readonly topics: Topics;
  private readonly devices: DiscoverySettings;
  private readonly retained: Retained;
  private readonly commands: Commands;
  private active: ActiveLink | undefined;
  private readonly attempts: Attempts;
  private nextMs: Millis = 0;
  private deviceCount = 0;
  /** The messages of the last poll, by topic. */
  private wanted = new Map<string, RetainedMessage>();
  private sensors = { count: 0, untilMs: 0, topics: new Map<string, RetainedMessage>() };
  /** Which Pis were online at the last update. No entry tells that one has fallen silent. */
  private presence = "";
  private isPublishing = false;
  private isStopped = false;
  private cancelUpdate: (() => void) | undefined;
  private unsubscribe: (() => void) | undefined;

  constructor(
    private readonly settings: MqttSettings,
    private readonly context: IntegrationContext,
    private readonly open: OpenBroker,
  ) {
    const { records, services } = context;
    const { topic: base, discovery, targets, actuators } = settings;
    this.host = new URL(settings.url).host;
    this.attempts = new Attempts(context.clock);
    const idOf = (...words: readonly string[]) => records.idOf(...words);
    this.topics = new Topics({ base, discovery, mesh: services.status.view().mesh, idOf });
    this.devices = {
      topics: this.topics,
      targets,
      actuators,
      version: services.node.view().version,
    };
    this.retained = new Retained(this.topics);
    this.commands = new Commands({
      topics: this.topics,
      targets,
      actuators,
      services,
      refuse: (reason) => context.counters.warn("refused a command over MQTT", reason),
    });
  }

  id(): string {
    return this.context.records.idOf("home-assistant", this.host, this.settings.topic);
  }

  start(): void {
    const { records } = this.context;
    // New office settings reach all nodes, so the first one need not wait for the others.
    const [first] = rendezvous(this.id(), records.online(), records.hash);
    if (first === records.self) this.update();
    this.context.records.every(SOON_MS, () => {
      this.update();
      return "stop";
    });
    this.context.records.every(UPDATE_MS, () => this.update());

    const { office } = this.context.services;
    this.unsubscribe = office.subscribe((lists, urgency, entries) => {
      const isPublishing = this.active?.publishingMs !== undefined;
      if (!isPublishing || urgency !== "urgent" || lists.size === 0) return;

      this.updateSoon(entries === undefined ? "unknown" : office.changedRooms(entries));
    });
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.unsubscribe?.();
    this.cancelUpdate?.();
    await this.disconnect();
  }

  isConnected(): boolean {
    return this.active?.connectedMs !== undefined;
  }

  isFailing(): boolean {
    return this.attempts.isFailing();
  }

  faults(): readonly Fault[] {
    const { reason } = this.attempts;
    const isWaiting = this.active?.connectedMs === undefined && this.ownSlot() !== undefined;
    return isWaiting && reason !== undefined ? [fault("broker-unreachable", { reason })] : [];
  }

  state(): IntegrationDocument {
    const { active, host: name } = this;
    if (active?.connectedMs === undefined) {
      const waiting = this.ownSlot() === undefined ? "handled by another Pi" : "connecting";
      return { system: "mqtt", name, detail: this.attempts.describe(waiting) };
    }

    const devices = this.deviceCount === 1 ? "1 device" : `${this.deviceCount} devices`;
    const publishes = `publishing the office's state, ${devices}`;
    const detail = active.publishingMs === undefined ? "on standby" : publishes;
    return { system: "mqtt", name, detail };
  }

  /** Connects, disconnects or publishes, as needed now. */
  private update(): void {
    const slot = this.ownSlot();
    if (slot === undefined || (this.active && this.active.slot !== slot)) void this.disconnect();
    if (slot === undefined) return;
    if (this.active === undefined) {
      if (this.nowMs() >= this.nextMs) void this.connect(slot);
      return;
    }
    void this.publishChanges(this.active);
  }

  /** Polls these rooms in a moment, or everything if it is unknown what has changed. */
  private updateSoon(rooms: ReadonlySet<string> | "unknown" = "unknown"): void {
    const { active } = this;
    if (active?.publishingMs === undefined) return;

    if (rooms === "unknown") active.pollMs = 0;
    else for (const room of rooms) active.changedRooms.add(room);

    this.cancelUpdate ??= this.context.timers.set(GATHER_MS, () => {
      this.cancelUpdate = undefined;
      this.update();
    });
  }

  /** Undefined if two other nodes have the slots. */
  private ownSlot(): 0 | 1 | undefined {
    if (this.isStopped || !this.context.readiness.isReady()) return undefined;
    const { records } = this.context;
    const id = this.id();
    const at = rendezvous(id, records.able(id), records.hash).indexOf(records.self);
    return at === 0 || at === 1 ? at : undefined;
  }

  private async connect(slot: 0 | 1): Promise<void> {
    const { records } = this.context;
    const active: ActiveLink = {
      slot,
      link: undefined,
      connectedMs: undefined,
      firstStatus: "",
      publishingMs: undefined,
      pollMs: 0,
      dueMs: Infinity,
      changedRooms: new Set(),
    };
    this.active = active;
    const own = records.idOf("client", records.self, this.id()).slice(0, CLIENT_DIGITS);
    const clientId = `watercooler-${own}-${slot + 1}`;
    const will = { clientId, topic: this.topics.slots[slot], text: OFFLINE };
    try {
      const link = await this.open(will, {
        connected: () => void this.subscribe(active),
        received: (message) => this.receive(active, message),
        closed: (reason, kind) => this.handleLoss(active, reason, kind),
      });
      active.link = link;
      if (this.active !== active) link.drop();
    } catch (error) {
      this.handleLoss(active, reasonOf(error), "refused");
    }
  }

  private async subscribe(active: ActiveLink): Promise<void> {
    // `link` is set: a client reports its connection later than it is created.
    const { link } = active;
    if (link === undefined || this.active !== active) return;
    const { topics } = this;
    try {
      await link.publish(topics.slots[active.slot], ONLINE);
      const discovery = topics.hasDiscovery ? [topics.birth, topics.config("+")] : [];
      await link.subscribe([...topics.slots, ...discovery]);
      active.connectedMs = this.nowMs();
      this.attempts.succeed();
    } catch {
      link.drop();
    }
  }

  private receive(active: ActiveLink, message: BrokerMessage): void {
    if (this.active !== active) return;
    const { topic, text } = message;
    const [first] = this.topics.slots;
    if (topic === this.topics.birth) {
      if (text !== ONLINE) return;
      this.retained.reset();
      return this.updateSoon();
    }
    if (topic === this.topics.slots[active.slot]) {
      // The node that had this slot before has left.
      if (text !== ONLINE) void active.link?.publish(topic, ONLINE).catch(() => {});
      return;
    }
    if (topic === first) {
      active.firstStatus = text;
      return this.update();
    }
    if (this.topics.isOwnConfig(topic)) return this.retained.remember(topic, text);
    if (active.publishingMs !== undefined) this.commands.receive(message);
    this.updateSoon();
  }

  private async publishChanges(active: ActiveLink): Promise<void> {
    const { link } = active;
    if (link === undefined || active.connectedMs === undefined || this.isPublishing) return;
    // The broker's old discovery messages come first: they say which entities to remove.
    if (this.nowMs() - active.connectedMs < SOON_MS) return;
    this.isPublishing = true;
    try {
      if (!(await this.isPublisher(active, link))) return;

      if (this.isPollDue(active)) this.pollOffice(active);
      else if (active.changedRooms.size > 0) this.pollRooms(active.changedRooms);
      else if (this.nowMs() < active.dueMs) return;
      active.changedRooms.clear();

      await this.publishWanted(active, link);

      // More news may have arrived while the broker was acknowledging.
      if (active.pollMs === 0) this.updateSoon();
      else if (active.changedRooms.size > 0) this.updateSoon(active.changedRooms);
    } catch {
      link.drop();
    } finally {
      this.isPublishing = false;
    }
  }

  private isPollDue({ pollMs }: ActiveLink): boolean {
    const { records, services } = this.context;
    const before = this.presence;
    this.presence = [records.online(), services.office.nodes().map(({ state }) => state)].join();
    return this.nowMs() >= pollMs || this.presence !== before || this.commands.isWaiting;
  }

  /** Carries out commands, and computes the messages for the whole office. */
  private pollOffice(active: ActiveLink): void {
    if (this.commands.isWaiting) this.commands.apply(this.context.services.office.rooms());

    this.wanted = this.wantedTopics();
    const restMs = Math.min(POLL_MS.max, this.deviceCount * POLL_MS.perDevice);
    active.pollMs = this.nowMs() + restMs;
  }

  /** Computes the messages of some rooms again, and keeps all others. */
  private pollRooms(rooms: ReadonlySet<string>): void {
    const { office, actuators, thermostats, node } = this.context.services;
    const state = {
      url: node.view().office_url ?? undefined,
      rooms: office.rooms(rooms),
      nodes: office.nodes(),
      readings: office.readings(rooms),
      actuators: actuators.all(),
      thermostats: [...rooms].flatMap((room) => thermostats.of(room) ?? []),
      people: [],
    };

    const messages = messagesOf(roomDevicesOf(state, this.devices), this.devices);
    for (const [topic, message] of messages) this.wanted.set(topic, message);
  }

  private async publishWanted(active: ActiveLink, link: BrokerLink): Promise<void> {
    const nowMs = this.nowMs();
    const isSettled = nowMs - (active.publishingMs ?? nowMs) >= DELETE_AFTER_MS;
    const publish = (topic: string, text: string) => link.publish(topic, text);
    const old = isSettled ? "delete" : "keep";

    const count = await this.retained.update(this.wanted, publish, { old, nowMs });
    if (count > 0) this.context.counters.add("watercooler_mqtt_messages_total", "delivered", count);
    active.dueMs = this.retained.dueMs(nowMs);
  }

  /** Decides whether this node publishes or is on standby, and prepares a change. */
  private async isPublisher(active: ActiveLink, link: BrokerLink): Promise<boolean> {
    const { slot, firstStatus, connectedMs = 0 } = active;
    const isStatusKnown = firstStatus !== "" || this.nowMs() - connectedMs >= LISTEN_MS;
    if (slot === 1 && (firstStatus === ONLINE || !isStatusKnown)) {
      active.publishingMs = undefined;
      this.commands.forget();
      return false;
    }
    if (active.publishingMs === undefined) {
      const { filters } = this.commands;
      if (filters.length > 0) await link.subscribe(filters);
      this.retained.reset();
      active.publishingMs = this.nowMs();
      active.pollMs = 0;
    }
    return true;
  }

  private wantedTopics(): Map<string, RetainedMessage> {
    const { office, people, actuators, thermostats, node } = this.context.services;
    const state = {
      url: node.view().office_url ?? undefined,
      rooms: office.rooms(),
      nodes: office.nodes(),
      readings: office.readings(),
      actuators: actuators.all(),
      thermostats: thermostats.all(),
      people: this.settings.people === "named" ? people.list() : [],
    };
    if (this.nowMs() >= this.sensors.untilMs) {
      const sensors = sensorDevicesOf(state, this.devices);
      const untilMs = this.nowMs() + sensors.length * MS_PER_SENSOR_DEVICE;
      this.sensors = { count: sensors.length, untilMs, topics: messagesOf(sensors, this.devices) };
    }
    const devices = devicesOf(state, this.devices);
    this.deviceCount = devices.length + this.sensors.count;
    const wanted = messagesOf(devices, this.devices);
    for (const [topic, message] of this.sensors.topics) wanted.set(topic, message);
    return wanted;
  }

  private async disconnect(): Promise<void> {
    const { active } = this;
    this.active = undefined;
    if (active?.link === undefined) return;
    await active.link.end(this.topics.slots[active.slot], OFFLINE).catch(() => {});
  }

  private handleLoss(active: ActiveLink, reason: string, kind: "lost" | "refused"): void {
    if (this.active !== active) return;
    this.active = undefined;
    const { attempts } = this;
    attempts.fail({ outcome: kind === "refused" ? kind : "later", reason });
    const pause = Math.min(PAUSE_MS_MAX, pauseMs(attempts.failures, this.context.random.next()));
    this.nextMs = this.nowMs() + (kind === "refused" ? LOGIN_PAUSE_MS : pause);
    this.context.counters.warn(`can't connect to the MQTT broker at ${this.host}`, reason);
  }

  private nowMs(): Millis {
    return this.context.clock.monotonicMs();
  }
}
