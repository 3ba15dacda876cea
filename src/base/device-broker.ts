/**
 * A share in this Pi's connection to the office's MQTT broker. If the broker fails, calls reject
 * with a `FaultError` of the type "device-without-broker".
 */
export interface DeviceBroker {
  /** Connects if necessary, and resolves when the present topics are subscribed. */
  connect(): Promise<unknown>;
  /** Resolves when the broker has acknowledged the message. */
  publish(topic: string, text: string): Promise<void>;
  /** The connection ends with its last share. */
  close(): void;
}

export interface BrokerText {
  readonly topic: string;
  readonly text: string;
  /** It was published before this Pi subscribed, perhaps long ago. */
  readonly isRetained: boolean;
}

export interface Subscription {
  /** Asked at each `connect`, with the broker and its prefix for Home Assistant's discovery. */
  topics(url: string, discoveryPrefix: string): ReadonlySet<string>;
  /** Gets the messages of all shares, and undefined when the connection is lost. */
  hear(message: BrokerText | undefined): void;
}

export type OpenDeviceBroker = (subscription?: Subscription) => DeviceBroker;
