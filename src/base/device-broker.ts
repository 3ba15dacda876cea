// The interface through which device drivers use the office's MQTT broker. All drivers on a Pi
// share one connection. Only a last will needs a connection of its own.

import type { Millis } from "./time/time.ts";

/**
 * One driver's handle on the shared connection. If the broker fails, calls reject with a
 * `FaultError` of the type "device-without-broker".
 */
export interface DeviceBroker {
  /** Connects if necessary, and resolves once the current topics have been subscribed to. */
  connect(): Promise<unknown>;
  /** Resolves when the broker has acknowledged the message. */
  publish(topic: string, text: string): Promise<void>;
  /** Opens a separate connection with a last will, because a connection can only have one. */
  leaveWill(will: LastWill): Promise<WillConnection>;
  /** Releases this handle. The connection closes when its last handle is released. */
  close(): void;
}

/** A message that the broker publishes for us after our connection has been lost. */
export interface LastWill {
  /** A new connection with the same ID cancels the will, even if it comes from another Pi. */
  readonly clientId: string;
  readonly topic: string;
  readonly text: string;
  /** How long the broker waits for such a connection. */
  readonly delayMs: Millis;
}

export interface WillConnection {
  /** False once the connection is lost or replaced, or the office has another broker or login. */
  isOpen(): boolean;
  /** False if the broker only supports MQTT 3.1.1, and so publishes the will without a delay. */
  readonly isDelayed: boolean;
  /** Disconnects. With "keep", the broker treats that like a lost connection. Never rejects. */
  close(how: "withdraw" | "keep"): Promise<void>;
}

export interface BrokerText {
  readonly topic: string;
  readonly text: string;
  /** Whether the message was published before this Pi subscribed, perhaps long ago. */
  readonly isRetained: boolean;
}

export interface Subscription {
  /**
   * Returns the topics to subscribe to. It is called on every `connect`, with the broker's URL and
   * the topic prefix for Home Assistant's discovery.
   */
  topics(url: string, discoveryPrefix: string): ReadonlySet<string>;
  /**
   * Receives every message on the shared connection, including those on other drivers' topics. It
   * is called with undefined when the connection is lost.
   */
  hear(message: BrokerText | undefined): void;
}

export type OpenDeviceBroker = (subscription?: Subscription) => DeviceBroker;
