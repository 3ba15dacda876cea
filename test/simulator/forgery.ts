import { utf8 } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { nodeIdOfKey } from "#base/id";
import type { Entry } from "#mesh/protocol/replica/entry";
import { encodeIncarnationStart, INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import { entryCodec, realCodec } from "./frames.ts";
import type { SimHost } from "./host.ts";
import { keyOfName, simSign } from "./trust.ts";
import type { World } from "./world.ts";

/** Makes a host send entries to its neighbours that no node may accept. */
export function sendForged(world: World, host: SimHost | undefined): void {
  const process = host?.process;
  if (host === undefined || process === undefined || host.isFrozen) return;
  const stranger = nodeIdOfKey(keyOfName("stranger"));
  const start = process.replica.incarnationStart(host.id);
  if (start === undefined) return;
  const credential = utf8("of another mesh");
  const entries = [firstEntry(stranger, encodeIncarnationStart({ ...start, credential }))];
  for (const { origin, held } of process.replica.origins()) {
    const [last] = [...held.values()].slice(-1);
    if (origin === host.id || last === undefined) continue;
    const { key, stamp, dot } = last.entry;
    const next = { incarnation: dot.incarnation, seq: dot.seq + 1_000 };
    entries.push(signed({ origin, key, stamp, dot: next, value: utf8("forged") }, host.id));
    break;
  }
  const broadcasts = entries.map((entry) => ({ entry, round: 1 }));
  for (const { peer } of process.transport.stats()) {
    process.transport.send(peer, realCodec.encode({ type: "gossip", broadcasts }));
  }
  world.reach("forged entries");
}

/** The first entry of a node whose credential is not from this mesh. */
function firstEntry(origin: NodeId, value: Uint8Array): Entry {
  const stamp = { wallMs: 0, counter: 0 };
  const dot = { incarnation: 2 ** 32, seq: 1 };
  return signed({ origin, key: INCARNATION_KEY, stamp, dot, value }, origin);
}

function signed(entry: Omit<Entry, "body" | "signature">, signer: NodeId): Entry {
  const body = entryCodec.encode(entry);
  return { ...entry, body, signature: simSign(signer, body) };
}
