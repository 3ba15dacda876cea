import { type Millis, SECOND_MS } from "#base/time/time";
import type { Component } from "./entities.ts";
import type { Topics } from "./topics.ts";

/** Number of devices to remember, so that a broker can't fill the memory. */
const DEVICES_MAX = 4_000;
/** Messages that wait for an acknowledgement at once, for distant brokers. */
const IN_FLIGHT_MAX = 32;

/**
 * Each discovery message is published again after this. Home Assistant ignores the rest of a
 * message after an entity that it is still setting up (`async_discovery_message_received`), which
 * takes seconds.
 */
const REPEAT_MS = 30 * SECOND_MS;
/**
 * A state follows a changed discovery message after this time, even if it is the same. Home
 * Assistant needs a moment to accept new limits and modes, and it forgets the preset.
 */
const APPLY_MS = SECOND_MS;
/** After new slow values, the next ones wait this long. Sensors seldom report more often. */
const SLOW_MS = 10 * SECOND_MS;

export interface RetainedMessage {
  readonly text: string;
  /** The text without the numbers of slow values. A change of this never waits. */
  readonly essence: string;
}

type WantedMessages = ReadonlyMap<string, RetainedMessage>;

/** The parts of a discovery message that are needed to delete its device. */
interface DiscoveredDevice {
  readonly platforms: ReadonlyMap<string, string>;
  readonly stateTopics: readonly string[];
}

export type Publish = (topic: string, text: string) => Promise<unknown>;

/**
 * Keeps the broker's retained messages equal to the state of the mesh. It publishes only changes.
 * There is no queue: each update compares the newest state with what was published.
 */
export class Retained {
  private readonly published = new Map<string, RetainedMessage>();
  private readonly devices = new Map<string, DiscoveredDevice>();
  /** When to publish a topic again. A state waits until then. */
  private readonly repeats = new Map<string, Millis>();
  /** States in which only slow values have changed wait until then. */
  private slowMs: Millis = 0;
  /** Whether the last update has left such a state unpublished. */
  private isHoldingBack = false;

  constructor(private readonly topics: Topics) {}

  /** Publishes everything again: after a reconnect, or when Home Assistant has started. */
  reset(): void {
    this.published.clear();
  }

  /** Remembers a retained discovery message, also of another node. */
  remember(topic: string, text: string): void {
    if (!this.topics.isOwnConfig(topic)) return;
    const device = text === "" ? undefined : deviceIn(text);
    if (device === undefined) this.devices.delete(topic);
    else if (this.devices.size < DEVICES_MAX) this.devices.set(topic, device);
  }

  /** The next time after `nowMs` at which a message may end its wait. Infinity if there is none. */
  dueMs(nowMs: Millis): Millis {
    let dueMs = Number.POSITIVE_INFINITY;
    const slowTimes = this.isHoldingBack ? [this.slowMs] : [];
    for (const atMs of [...slowTimes, ...this.repeats.values()]) {
      if (atMs > nowMs) dueMs = Math.min(dueMs, atMs);
    }
    return dueMs;
  }

  /**
   * Publishes the changes of `wanted`, a message for each topic. `old` says whether to delete other
   * devices and their states. Returns the number of messages, and rejects if one did not arrive.
   */
  async update(
    wanted: WantedMessages,
    publish: Publish,
    { old, nowMs }: { readonly old: "keep" | "delete"; readonly nowMs: Millis },
  ): Promise<number> {
    for (const [topic, { text }] of wanted) {
      if ((this.published.get(topic)?.text ?? text) === text) continue;
      const states = this.devices.get(topic)?.stateTopics ?? [];
      for (const state of states) this.repeats.set(state, nowMs + APPLY_MS);
    }
    const changed = [...wanted].filter(([topic, message]) => this.isDue(topic, message, nowMs));
    const removed = old === "keep" ? [] : this.unwanted(wanted);
    const messages = [
      ...changed.flatMap(([topic, { text }]) => this.withRemovals(topic, text)),
      ...removed.map((topic) => [topic, ""] as const),
    ];
    for (let at = 0; at < messages.length; at += IN_FLIGHT_MAX) {
      const some = messages.slice(at, at + IN_FLIGHT_MAX);
      // MQTT keeps the order on one connection. Only the acknowledgements are awaited together.
      await Promise.all(some.map(([topic, text]) => publish(topic, text)));
    }
    for (const [topic, message] of changed) this.recordPublished(topic, message, nowMs);
    for (const topic of removed) {
      this.published.delete(topic);
      this.repeats.delete(topic);
    }
    for (const [topic, text] of messages) this.remember(topic, text);

    const isUnpublished = ([topic, { text }]: readonly [string, RetainedMessage]) =>
      this.published.get(topic)?.text !== text;
    this.isHoldingBack = [...wanted].some(isUnpublished);
    return messages.length;
  }

  private isDue(topic: string, { text, essence }: RetainedMessage, nowMs: Millis): boolean {
    const repeatMs = this.repeats.get(topic);
    if (repeatMs !== undefined && nowMs >= repeatMs) return true;
    const isWaiting = repeatMs !== undefined && !this.topics.isOwnConfig(topic);
    const before = this.published.get(topic);
    if (isWaiting || before?.text === text) return false;
    return before?.essence !== essence || nowMs >= this.slowMs;
  }

  private recordPublished(topic: string, message: RetainedMessage, nowMs: Millis): void {
    const before = this.published.get(topic);
    const isNew = before?.text !== message.text;
    if (isNew && before?.essence === message.essence) this.slowMs = nowMs + SLOW_MS;

    const isNewConfig = isNew && this.topics.isOwnConfig(topic);
    if (isNewConfig) this.repeats.set(topic, nowMs + REPEAT_MS);
    else this.repeats.delete(topic);
    this.published.set(topic, message);
  }

  /** Topics of removed devices and their states, and other old topics of this node. */
  private unwanted(wanted: WantedMessages): readonly string[] {
    const configs = [...this.devices.keys()].filter((topic) => !wanted.has(topic));
    const states = configs.flatMap((topic) => this.devices.get(topic)?.stateTopics ?? []);
    const own = states.filter((topic) => this.topics.isOwn(topic));
    const known = [...configs, ...own, ...this.published.keys()];
    return [...new Set(known.filter((topic) => !wanted.has(topic)))];
  }

  /**
   * A message, and for removed entities another one before it: Home Assistant removes an entity
   * only if a discovery message contains it with nothing but its old platform.
   */
  private withRemovals(topic: string, text: string): readonly (readonly [string, string])[] {
    const before = this.devices.get(topic);
    if (before === undefined || !this.topics.isOwnConfig(topic)) return [[topic, text]];
    const message = JSON.parse(text) as { components: Record<string, Component> };
    const removed = [...before.platforms].filter(
      ([key, old]) => message.components[key]?.platform !== old,
    );
    if (removed.length === 0) return [[topic, text]];
    const removals = Object.fromEntries(removed.map(([key, platform]) => [key, { platform }]));
    const first = { ...message, components: { ...message.components, ...removals } };
    return [
      [topic, JSON.stringify(first)],
      [topic, text],
    ];
  }
}

/** Undefined if it is not a valid discovery message. */
function deviceIn(text: string): DiscoveredDevice | undefined {
  try {
    const { components, state_topic } = JSON.parse(text) as Record<string, unknown>;
    const platforms = new Map<string, string>();
    for (const [key, one] of Object.entries(components ?? {})) {
      const platform = (one as { platform?: unknown } | null)?.platform;
      if (typeof platform === "string") platforms.set(key, platform);
    }
    const stateTopics = typeof state_topic === "string" ? [state_topic] : [];
    return { platforms, stateTopics };
  } catch {
    return undefined;
  }
}
