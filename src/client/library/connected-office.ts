// The object that `connect` returns. It keeps the live lists, and turns their changes into events.

import { EventEmitter } from "node:events";
import type { FailoverState } from "../failover.ts";
import { type LiveLists, mergeMessage } from "../live-lists.ts";
import type { LiveMessage } from "../live-messages.ts";
import { Follower } from "../node/follower.ts";
import { KnownPis } from "../node/known-pis.ts";
import { SocketRefused } from "../node/live-socket.ts";
import { connectionFailure } from "./failures.ts";
import { createHome, homeUrl } from "./home.ts";
import type {
  Connection,
  ConnectOptions,
  Method,
  Office,
  OfficeEvents,
  OfficeLists,
} from "./office.ts";
import type { OfficeError } from "./office-error.ts";
import { Requests } from "./requests.ts";

/** The event that reports a new or changed item of each list. */
const ITEM_EVENTS: Readonly<Record<keyof OfficeLists, keyof OfficeEvents>> = {
  rooms: "room",
  people: "person",
  nodes: "node",
  network: "host",
  subnets: "subnet",
  reporters: "reporter",
  actuators: "actuator",
  thermostats: "thermostat",
  bookings: "bookings",
  alerts: "alert",
};
const LIST_NAMES = Object.keys(ITEM_EVENTS) as readonly (keyof OfficeLists)[];

/** How long the first connection may take, if nothing has refused it. */
const CONNECT_MS_MAX = 15_000;

export class ConnectedOffice implements Omit<Office, keyof OfficeLists> {
  connection: Connection = { state: "connecting" };
  // These fields use "#", so that logging or serialising the office never reveals the token.
  readonly #url: string;
  readonly #events = new EventEmitter();
  readonly #follower: Follower;
  readonly #requests: Requests;
  #lists: LiveLists<object> | undefined;
  /** The most telling failure of the current round. */
  #failure: OfficeError | undefined;

  constructor(url: string, options: ConnectOptions) {
    this.#url = homeUrl(url, options);
    const pis = new KnownPis(this.#url);
    this.#follower = new Follower(
      createHome(this.#url, options, pis),
      {
        message: (message) => this.#apply(message),
        state: (state) => this.#changeState(state),
        error: (origin, error) => this.#noteFailure(origin, error),
        roundStarted: () => {
          this.#failure = undefined;
        },
      },
      pis,
    );
    this.#requests = new Requests(this.#follower, () => this.#explainLoss());
  }

  /** Resolves once the lists are filled. A wrong address or token is reported, and not retried. */
  async open(): Promise<Office> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const timer = setTimeout(() => reject(this.#explainLoss()), CONNECT_MS_MAX);
    const removeListener = this.on("connection", (connection) => {
      if (connection.state === "live") resolve();
      if (connection.state === "lost" && this.#failure !== undefined) reject(this.#failure);
    });

    try {
      this.#follower.failover.connect();
      await promise;
      // The first snapshot has added the lists to this object.
      return this as this & OfficeLists;
    } catch (error) {
      this.close();
      throw error;
    } finally {
      clearTimeout(timer);
      removeListener();
    }
  }

  on<Name extends keyof OfficeEvents>(
    name: Name,
    listener: (value: OfficeEvents[Name]) => void,
  ): () => void {
    this.#events.on(name, listener);
    return () => void this.#events.off(name, listener);
  }

  async request<Answer>(method: Method, path: string, body?: unknown): Promise<Answer> {
    if (!path.startsWith("/")) {
      throw new TypeError("The path of a request must start with a slash, as in /v1/rooms.");
    }
    return (await this.#requests.send({ method, path, json: JSON.stringify(body) })) as Answer;
  }

  close(): void {
    if (this.connection.state === "closed") return;

    this.#follower.failover.stop();
    this.#requests.close();
    this.#setConnection({ state: "closed" });
    this.#events.removeAllListeners();
  }

  #apply(message: LiveMessage): void {
    const before = this.#lists;
    const after = mergeMessage(before, message, {});
    if (after === undefined) return;

    // All lists are updated first, so that a listener can look up related items.
    this.#lists = after;
    for (const list of LIST_NAMES) Object.assign(this, { [list]: after[list] });
    if (before === undefined) return;

    for (const list of LIST_NAMES) this.#reportChanges(list, before[list], after[list]);
  }

  #reportChanges(
    list: keyof OfficeLists,
    before: ReadonlyMap<string, object>,
    after: ReadonlyMap<string, object>,
  ): void {
    if (before === after) return;

    for (const [key, item] of after) {
      if (item !== before.get(key)) this.#events.emit(ITEM_EVENTS[list], item);
    }
    for (const key of before.keys()) {
      if (!after.has(key)) this.#events.emit("gone", { list, key });
    }
  }

  #noteFailure(origin: string, error: unknown): void {
    // A refusal, as of a revoked token, says more than the silence of a Pi without power.
    if (this.#failure?.code === "refused") return;
    if (origin !== this.#url && !(error instanceof SocketRefused)) return;
    this.#failure = connectionFailure(origin, error);
  }

  #explainLoss(): OfficeError {
    return this.#failure ?? connectionFailure(this.#url);
  }

  #changeState(next: FailoverState): void {
    if (next.state === "connecting") return this.#setConnection(next);
    if (next.state === "lost") {
      return this.#setConnection({ state: "lost", error: this.#explainLoss() });
    }

    this.#failure = undefined;
    this.#setConnection({ state: "live", url: next.origin });
  }

  #setConnection(connection: Connection): void {
    this.connection = connection;
    this.#events.emit("connection", connection);
  }
}
