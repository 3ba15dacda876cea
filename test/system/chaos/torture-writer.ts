// A node without neighbours that writes to a store until it is killed. It prints the store's
// content at the start, and each write before and after it. node torture-writer.js STORE
// FIRST_WRITE
import { createHash, randomUUID } from "node:crypto";
import { writeSync } from "node:fs";
import { utf8 } from "#base/bytes/bytes";
import { nodeIdOfKey, PUBLIC_KEY_BYTES } from "#base/id";
import { silentLog } from "#base/log";
import { SeededRandom } from "#base/random";
import { systemTimers } from "#base/time/timers";
import { assembleNode } from "#mesh/assemble";
import { createFrameCodec } from "#mesh/protocol/overlay/codec";
import { DEFAULT_PARAMETERS } from "#mesh/protocol/overlay/parameters";
import type { Entry } from "#mesh/protocol/replica/entry";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { openStore } from "#mesh/store/open";
import { TableSet } from "#mesh/tables/table-set";
import { SIM_CREDENTIAL, simSign, simTrust } from "../../simulator/trust.ts";
import { isDeletion, isDurable, KEY_PREFIX, keyAt, type Line, type Said } from "./torture-lines.ts";

const [, , path = "", first = "1"] = process.argv;

/** Writes without a buffer, which would be lost when the process is killed. */
function say(line: Line): void {
  writeSync(1, `${JSON.stringify(line)}\n`);
}

const self = nodeIdOfKey(new Uint8Array(PUBLIC_KEY_BYTES).fill(7));
say({ opening: path });
const opened = openStore(path, silentLog);
if (!opened.ok) throw new Error(opened.error.message);
const store = opened.value;
const codec = createEntryCodec(new IdentityTable());

function saidOf({ key, dot, value, body }: Entry): Said {
  const at = value === undefined ? undefined : Number(new TextDecoder().decode(value));
  const hash = createHash("sha256").update(body).digest("base64url");
  return { key, dot: `${dot.incarnation}.${dot.seq}`, hash, at: Number.isNaN(at) ? undefined : at };
}

const rows = store.load().origins.flatMap(({ entries }) => entries);
const held = rows.map(({ body, signature }) => {
  const entry = codec.decode(body, signature);
  if (!entry.ok) throw new Error("the store has an invalid row");
  return saidOf(entry.value);
});
say({ held, movedAside: store.state().movedAside ?? null });

const clock = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };
const { node } = assembleNode({
  identity: {
    self,
    boot: randomUUID(),
    credential: SIM_CREDENTIAL,
    machine: "torture",
    sign: (body) => simSign(self, body),
  },
  trust: simTrust,
  // The keys belong to no table, and loading the features would slow down every start.
  rules: { tables: new TableSet([]), silentNodes: () => [] },
  parameters: DEFAULT_PARAMETERS,
  addresses: () => [],
  entryCodec: codec,
  frameCodec: createFrameCodec(new IdentityTable()),
  store,
  transport: {
    start: async () => {},
    bound: () => [],
    dial: () => {},
    send: () => "no-connection",
    close: () => {},
    stats: () => [],
    stop: async () => {},
  },
  discovery: {
    start: async () => {},
    refresh: () => {},
    stop: async () => {},
  },
  clock,
  timers: systemTimers,
  random: new SeededRandom(Date.now()),
  log: silentLog,
});
node.onEntries((entries) => {
  for (const entry of entries) if (entry.key.startsWith(KEY_PREFIX)) say({ said: saidOf(entry) });
});
node.begin();
let at = Number(first);
const next = () => {
  const value = isDeletion(at) ? undefined : utf8(String(at));
  const durability = isDurable(at) ? "durable" : "batched";
  say({ trying: at });
  const done = node.write(keyAt(at), value, durability);
  if (!done.ok) throw new Error(`write ${at}: ${done.error}`);
  say({ acknowledged: at });
  at += 1;
  setImmediate(next);
};
next();
