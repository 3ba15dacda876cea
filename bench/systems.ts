import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

export const HERE = dirname(fileURLToPath(import.meta.url));
export const ROOT = join(HERE, "../../..");
export const RIVALS = join(ROOT, "bench/rivals");

/** The environment as in the service's unit file. */
export const SERVICE_ENV = {
  ...process.env,
  NODE_OPTIONS: "--max-semi-space-size=1",
  MALLOC_ARENA_MAX: "1",
};

/** Links per member, if the benchmark defines the graph. The same as our active view. */
const DEGREE = 5;

export interface System {
  readonly name: string;
  readonly title: string;
  readonly program: string;
  /** "newer" is for libraries that no longer support Node.js 20. */
  readonly runtime: "same" | "newer";
  readonly env?: NodeJS.ProcessEnv;
  /** A server that must run before the members. */
  readonly hub?: {
    readonly command: readonly [string, ...string[]];
    readonly url: (address: string, port: number) => string;
  };
  dials(index: number, count: number): readonly number[];
}

/** A ring with chords: all members have the same number of links, and all paths are short. */
function regular(index: number, count: number): readonly number[] {
  // Each link is dialled from one side. Only the first half dials the opposite member.
  const strides = [1, Math.max(2, Math.round(Math.sqrt(count)))];
  const ahead = strides.map((stride) => (index + stride) % count);
  const opposite = index < count / 2 ? [(index + Math.floor(count / 2)) % count] : [];
  return [...new Set([...ahead, ...opposite])].filter((other) => other !== index);
}

/** A tree with four children per member, so each has five links. */
function tree(index: number): readonly number[] {
  return index === 0 ? [] : [Math.floor((index - 1) / (DEGREE - 1))];
}

const none = (): readonly number[] => [];
const rival = (file: string) => join(RIVALS, file);
const peer = (file: string) => join(HERE, "peers", file);

export const SYSTEMS: readonly System[] = [
  {
    name: "ours",
    title: "Watercooler",
    program: join(ROOT, "dist/bench/app/ours.js"),
    env: SERVICE_ENV,
    runtime: "same",
    dials: none,
  },
  {
    name: "tree",
    title: "bare `ws`, static tree",
    program: peer("unsigned.js"),
    runtime: "same",
    dials: tree,
  },
  {
    name: "signed",
    title: "static tree with signatures",
    program: peer("signed.js"),
    runtime: "same",
    dials: tree,
  },
  {
    name: "flood",
    title: "bare `ws` flood, 5-regular",
    program: peer("unsigned.js"),
    runtime: "same",
    dials: regular,
  },
  {
    name: "gossipsub",
    title: "js-libp2p gossipsub, mDNS",
    program: rival("gossipsub.mjs"),
    runtime: "newer",
    dials: none,
  },
  {
    name: "mosquitto",
    title: "mosquitto, retained",
    program: peer("mosquitto.js"),
    runtime: "same",
    hub: {
      command: ["mosquitto", "-c", "CONFIG"],
      url: (address, port) => `mqtt://${address}:${port}`,
    },
    dials: none,
  },
  {
    name: "hyperswarm",
    title: "Hyperswarm, full mesh",
    program: rival("hyperswarm.mjs"),
    runtime: "newer",
    hub: {
      command: ["NODE", rival("hyperswarm-hub.mjs"), "ADDRESS", "PORT"],
      url: (address, port) => `${address}:${port}`,
    },
    dials: none,
  },
  {
    name: "yjs",
    title: "Yjs, y-websocket",
    program: rival("yjs.mjs"),
    runtime: "newer",
    hub: {
      command: ["NODE", rival("node_modules/y-websocket/bin/server.cjs")],
      url: (address, port) => `ws://${address}:${port}`,
    },
    dials: none,
  },
];
