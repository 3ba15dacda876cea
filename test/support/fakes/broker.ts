import type { OpenDeviceBroker, Subscription } from "#base/device-broker";
import { oncePer } from "#base/once-per";
import { fault } from "#base/problems/fault";
import { FaultError } from "#base/problems/fault-error";
import type { Timers } from "#base/time/timers";
import { FakeWills } from "./broker-wills.ts";

/** A Pi as the broker sees it. Its shares end with its process. */
interface BrokerClient {
  readonly host: { readonly process: unknown };
}

interface Share {
  readonly client: BrokerClient;
  readonly process: unknown;
  readonly subscription: Subscription | undefined;
  topics: ReadonlySet<string>;
}

/** An MQTT broker in memory, which delivers at once. */
export class FakeBroker {
  url = "mqtt://broker";
  prefix = "homeassistant";
  /** Gets what the Pis publish. */
  onPublish: (topic: string, text: string) => void = () => {};
  /** The Pis that can't connect. */
  readonly refused = new Set<BrokerClient>();
  readonly retained = new Map<string, string>();
  readonly wills: FakeWills;
  private readonly shares = new Set<Share>();

  constructor(timers?: Timers) {
    this.wills = new FakeWills((topic, text) => this.onPublish(topic, text), timers);
  }

  /** The Pis that use the broker now. */
  get clients(): readonly BrokerClient[] {
    return [...new Set(this.living().map(({ client }) => client))];
  }

  /** Publishes a text, or anything else as JSON. */
  publish(topic: string, payload: unknown, how: "retained" | "once" = "once"): void {
    const text = typeof payload === "string" ? payload : JSON.stringify(payload);
    if (how === "retained" && text === "") this.retained.delete(topic);
    else if (how === "retained") this.retained.set(topic, text);
    for (const { topics, subscription } of this.living()) {
      if (matches(topics, topic)) subscription?.hear({ topic, text, isRetained: false });
    }
  }

  opener(client: BrokerClient): OpenDeviceBroker {
    return (subscription) => {
      const { process } = client.host;
      const share: Share = { client, process, subscription, topics: new Set() };
      this.shares.add(share);
      return {
        connect: async () => this.connect(share),
        publish: async (topic, text) => {
          this.connect(share);
          this.onPublish(topic, text);
        },
        leaveWill: async (will) => {
          this.connect(share);
          const isAlive = () => client.host.process === process && !this.refused.has(client);
          return this.wills.open(will, isAlive);
        },
        close: () => void this.shares.delete(share),
      };
    };
  }

  private connect(share: Share): void {
    const { client, subscription, topics: before } = share;
    if (this.refused.has(client) || client.host.process !== share.process) {
      share.topics = new Set();
      subscription?.hear(undefined);
      throw new FaultError(fault("device-without-broker", { reason: "connection refused" }));
    }
    share.topics = subscription?.topics(this.url, this.prefix) ?? before;
    const added = new Set([...share.topics].filter((topic) => !before.has(topic)));
    for (const [topic, text] of added.size > 0 ? this.retained : []) {
      if (matches(added, topic)) subscription?.hear({ topic, text, isRetained: true });
    }
  }

  private living(): readonly Share[] {
    return [...this.shares].filter(
      ({ client, process }) => client.host.process === process && !this.refused.has(client),
    );
  }
}

/** Knows the wildcard `+`, and not `#`. */
function matches(filters: ReadonlySet<string>, topic: string): boolean {
  if (filters.has(topic)) return true;
  const levels = topic.split("/");
  return wildcardsOf(filters).some(
    (wanted) =>
      wanted.length === levels.length &&
      wanted.every((one, at) => one === "+" || one === levels[at]),
  );
}

const wildcardsOf = oncePer((filters: ReadonlySet<string>) =>
  [...filters].filter((one) => one.includes("+")).map((one) => one.split("/")),
);
