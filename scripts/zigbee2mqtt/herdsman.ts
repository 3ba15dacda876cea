// The parts of zigbee-herdsman and Zigbee2MQTT that the fake stick uses. These packages are not
// among our own, so the compiler can't read their types.
import type { EventEmitter } from "node:events";

/** The values of a cluster's attributes, by their names. */
export type Attributes = Record<string, number>;

export interface Cluster {
  readonly ID: number;
  readonly name: string;
  readonly attributes: Record<
    string,
    { readonly ID: number; readonly name: string; readonly type: number }
  >;
}

interface AttributeRecord {
  readonly attrId: number;
  readonly attrData: number;
}

export interface Frame {
  readonly header: object;
  readonly cluster: Cluster;
  readonly command: { readonly ID: number; readonly name: string };
  /** Reads and writes have a list of attributes, and other commands have named fields. */
  readonly payload: AttributeRecord[] | Attributes;
  toBuffer(): Buffer;
}

export interface Herdsman {
  /** The Zigbee Cluster Library. */
  readonly Zcl: {
    readonly Clusters: Record<string, Cluster>;
    readonly Direction: Record<"SERVER_TO_CLIENT", number>;
    readonly FrameType: Record<"GLOBAL" | "SPECIFIC", number>;
    readonly Status: Record<"SUCCESS", number>;
    readonly Frame: {
      create(
        type: number,
        direction: number,
        disableDefaultResponse: boolean,
        manufacturerCode: number | undefined,
        sequence: number,
        command: string,
        cluster: string | Cluster,
        payload: object,
        customClusters: object,
      ): Frame;
    };
  };
}

export interface AdapterModule {
  readonly Adapter: { new (): EventEmitter; create(): Promise<EventEmitter> };
}

export interface ControllerModule {
  readonly Controller: new (
    restart: () => void,
    exit: (code: number) => void,
  ) => { start(): Promise<void> };
}
