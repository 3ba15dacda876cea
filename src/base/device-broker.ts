// The interface through which device drivers use the office's MQTT broker. All drivers on a Pi
// share one connection.

/**
 * One driver's handle on the shared connection. If the broker fails, calls reject with a
 * `FaultError` of the type "device-without-broker".
 */
export interface DeviceBroker {
  /** Connects if necessary, and resolves once the current topics have been subscribed to. */
  connect(): Promise<unknown>;
  /** Resolves when the broker has acknowledged the message. */
  publish(topic: string, text: string): Promise<void>;
  /** Releases this handle. The connection closes when its last handle is released. */
  close(): void;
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
