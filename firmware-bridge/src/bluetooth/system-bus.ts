// A small client for D-Bus, the message bus through which Linux programs talk to system services.
// `bluez-scan.ts` uses it to reach BlueZ.

import { createConnection as connect } from "node:net";
import { type BusMessage, createConnection } from "@homebridge/dbus-native";
import * as v from "valibot";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";

/** Adds the low-level message API, which is missing from the package's types. */
declare module "@homebridge/dbus-native" {
  interface BusMessage {
    readonly type?: number;
    readonly serial?: number;
    readonly replySerial?: number | undefined;
    readonly sender?: string;
    readonly destination?: string | undefined;
    readonly path?: string;
    readonly interface?: string;
    readonly member?: string;
    readonly errorName?: string;
    readonly signature?: string;
    readonly body?: readonly unknown[];
  }
  function createConnection(
    options: object,
  ): BusConnection & { message(message: BusMessage): void };
}

// The message types from the D-Bus specification.
const CALL = 1;
const REPLY = 2;
const ERROR = 3;
/** The name of the bus itself, which handles calls such as `Hello` and `AddMatch`. */
export const DAEMON = "org.freedesktop.DBus";

/**
 * Parses a D-Bus dictionary of variants (values with a type tag) into a plain object. For example,
 * `[["Powered", [type, [true]]]]` becomes `{ Powered: true }`.
 */
export const variants = v.pipe(
  v.array(
    v.tuple([v.union([v.string(), v.number()]), v.tuple([v.unknown(), v.array(v.unknown())])]),
  ),
  v.transform((pairs) => Object.fromEntries(pairs.map(([key, [, [value]]]) => [key, value]))),
);

/** One connection to D-Bus. When it closes, services discard everything that it registered. */
export class SystemBus {
  /** Called for each incoming signal or method call. */
  onMessage: (message: BusMessage) => void = () => {};
  /** Resolves when the connection has ended, for any reason. */
  readonly ended: Promise<void>;
  private readonly connection: ReturnType<typeof createConnection>;
  /** The callbacks of unanswered calls, by serial number. An empty reply makes a call fail. */
  private readonly waiting = new Map<number, (reply: BusMessage) => void>();
  private serial = 0;

  constructor(path: string) {
    const stream = connect(path);

    // The package throws on unknown data types, which any local user can send us. It does so inside
    // its listeners on the stream, so we wrap `emit` to close the connection instead of crashing.
    const emit = stream.emit.bind(stream);
    stream.emit = (event: string, ...values: unknown[]) => {
      try {
        return emit(event, ...values);
      } catch {
        stream.destroy();
        return true;
      }
    };

    this.ended = new Promise((resolve) => stream.once("close", () => resolve()));
    this.connection = createConnection({ stream, authMethods: ["EXTERNAL"] });
    this.connection.on("error", () => this.close());
    this.connection.on("message", (message: BusMessage) => {
      const isAnswer = message.type === REPLY || message.type === ERROR;
      if (isAnswer) this.waiting.get(message.replySerial ?? 0)?.(message);
      else if (!stream.destroyed) this.onMessage(message);
    });

    void this.ended.then(() => {
      for (const answer of this.waiting.values()) answer({});
    });
    this.callDaemon("Hello").catch(() => this.close());
  }

  /** Calls a method and returns the reply. On failure, rejects with the name of the D-Bus error. */
  call(message: BusMessage): Promise<BusMessage> {
    return new Promise((resolve, reject) => {
      const serial = ++this.serial;
      const answer = (reply: BusMessage) => {
        this.waiting.delete(serial);
        if (reply.type === REPLY) resolve(reply);
        else reject(new DiagnosisError(reply.errorName ?? diagnose("no-dbus")));
      };
      if (this.connection.stream.destroyed) return answer({});

      this.waiting.set(serial, answer);
      this.connection.message({ ...message, type: CALL, serial });
    });
  }

  reply({ sender: destination, serial: replySerial }: BusMessage, content: BusMessage): void {
    const serial = ++this.serial;
    this.connection.message({ ...content, type: REPLY, serial, replySerial, destination });
  }

  /** Subscribes to the signals that match a D-Bus rule, such as `sender='org.bluez'`. */
  subscribe(rule: string): Promise<unknown> {
    return this.callDaemon("AddMatch", { signature: "s", body: [`type='signal',${rule}`] });
  }

  close(): void {
    this.connection.stream.destroy();
  }

  private callDaemon(member: string, content: BusMessage = {}): Promise<unknown> {
    const path = "/org/freedesktop/DBus";
    return this.call({ ...content, destination: DAEMON, path, interface: DAEMON, member });
  }
}
