import type { NodeId } from "#base/id";
import { type Fault, fault } from "#base/problems/fault";
import { rendezvous } from "#base/rendezvous";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { IntegrationContext } from "../context.ts";
import { type Delivery, type Failure, pauseMs, REFUSED_MS } from "../delivery.ts";
import type { IntegrationDocument } from "../schemas.ts";
import type { ChatQuestion, ChatService, Post } from "./service.ts";

export interface ChatSession {
  /** The account of the bot, for people. */
  readonly as: string;
  /** Resolves with the reason when the connection has ended. */
  readonly lost: Promise<string>;
  close(): Promise<void>;
}

/** Slack allows an app ten connections. With three, two Pis can fail at once. */
const CONNECTED_MAX = 3;
/** How often to check who is to be connected. */
const STANDBY_MS = 5 * SECOND_MS;
/** After a start, the other nodes first have to say that they have the same chat. */
const FIRST_MS = SECOND_MS;

/** After a connection of at least this length, the next pause is short again. */
const GOOD_MS = 5 * SECOND_MS;

type State =
  | { readonly type: "connecting" | "standby" }
  | { readonly type: "connected"; readonly as: string }
  | { readonly type: "failing"; readonly reason: string };

/**
 * The part that all chat bots share. It keeps one session with the service open, with growing
 * pauses between the attempts. Of many nodes with the same chat, only a few connect.
 */
export abstract class ChatBot implements ChatService {
  abstract readonly name: ChatService["name"];
  protected listener: (question: ChatQuestion) => void = () => {};
  private standing: State = { type: "connecting" };
  private session: ChatSession | undefined;
  private isStopped = false;
  private wake: () => void = () => {};
  private lastLogged = "";
  private failures = 0;

  constructor(protected readonly context: IntegrationContext) {}

  abstract id(): string | undefined;
  abstract post(post: Post): Promise<Delivery>;
  protected abstract open(): Promise<ChatSession | Failure>;

  isConnected(): boolean {
    return this.standing.type === "connected";
  }

  isFailing(): boolean {
    return this.standing.type !== "connected";
  }

  onQuestion(listener: (question: ChatQuestion) => void): void {
    this.listener = listener;
  }

  start(): void {
    void this.run();
    this.context.records.every(STANDBY_MS, () => {
      if (this.session !== undefined && !this.isNeeded()) void this.session.close();
    });
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    this.wake();
    await this.session?.close();
  }

  faults(): readonly Fault[] {
    const { name: service, standing } = this;
    if (standing.type !== "failing") return [];
    return [fault("chat-failing", { service, reason: standing.reason })];
  }

  state(): IntegrationDocument {
    const { name, standing } = this;
    const waiting = standing.type === "standby" ? "handled by other Pis" : "connecting";
    const detail = standing.type === "connected" ? `connected as ${standing.as}` : waiting;
    return { system: "chat", name, detail };
  }

  private async run(): Promise<void> {
    const { clock, random, records } = this.context;
    // New office settings reach all nodes, so the first ones need not wait for the others. After a
    // start, a node does not know yet who is online.
    const online = records.online();
    const isFirst = online.length > CONNECTED_MAX && this.isAmongFirst(online);
    if (records.known > CONNECTED_MAX && !isFirst) await this.sleep(FIRST_MS);
    while (!this.isStopped) {
      if (!this.isNeeded()) {
        this.standing = { type: "standby" };
        await this.sleep(STANDBY_MS);
        continue;
      }
      const opened = await this.open();
      if ("outcome" in opened) {
        await this.sleep(this.fail(opened));
        continue;
      }
      const openedMs = clock.monotonicMs();
      const reason = await this.use(opened);
      if (this.isStopped) return;
      this.failures = clock.monotonicMs() - openedMs >= GOOD_MS ? 0 : this.failures + 1;
      this.log("info", `lost the connection to ${this.name}`, reason);
      await this.sleep(pauseMs(this.failures, random.next()));
    }
  }

  /** Whether this node is among those that connect, if it can. */
  private isNeeded(): boolean {
    const { records } = this.context;
    const able = records.able(this.chatId());
    return this.isAmongFirst([...new Set([...able, records.self])]);
  }

  private isAmongFirst(nodes: readonly NodeId[]): boolean {
    const { records } = this.context;
    return rendezvous(this.chatId(), nodes, records.hash).indexOf(records.self) < CONNECTED_MAX;
  }

  private chatId(): string {
    return this.context.records.idOf("chat", this.name);
  }

  private async use(session: ChatSession): Promise<string> {
    this.session = session;
    this.standing = { type: "connected", as: session.as };
    this.log("info", `connected to ${this.name}`, session.as);
    // `stop` was called while the session was opening.
    if (this.isStopped) await session.close();
    const reason = await session.lost;
    this.session = undefined;
    this.standing = { type: "connecting" };
    return reason;
  }

  private fail({ reason, ...failure }: Failure): Millis {
    this.failures += 1;
    this.standing = { type: "failing", reason };
    this.log("warn", `can't connect to ${this.name}`, reason);
    if (failure.outcome === "refused") return REFUSED_MS;
    return Math.max(failure.afterMs ?? 0, pauseMs(this.failures, this.context.random.next()));
  }

  /** Leaves out repetitions. */
  private log(level: "info" | "warn", message: string, detail: string): void {
    if (this.lastLogged === message + detail) return;
    this.lastLogged = message + detail;
    this.context.log.write(level, message, { detail });
  }

  private sleep(pause: Millis): Promise<void> {
    if (this.isStopped) return Promise.resolve();
    return new Promise((resolve) => {
      const cancel = this.context.timers.set(pause, resolve);
      this.wake = () => {
        cancel();
        resolve();
      };
    });
  }
}
