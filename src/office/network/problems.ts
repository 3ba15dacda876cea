import { toHex, utf8 } from "#base/bytes/bytes";
import { fault } from "#base/problems/fault";
import { type Problem, type ProblemSubject, problemOf } from "#base/problems/problem";
import type { FeatureContext } from "#feature/feature";
import type { Network } from "./network.ts";
import type { HostDocument } from "./schemas.ts";

const HOST_ID_LENGTH = 8;

/** The watched hosts that are gone, or that no Pi can see. */
export function hostProblems(network: Network, context: FeatureContext): readonly Problem[] {
  return network.watched().flatMap((host) => {
    if (host.state === "here" || host.reason === "not-checked") return [];
    const found = fault(host.state === "gone" ? "host-missing" : "host-unwatched");
    return problemOf(found, { subject: hostSubject(host, context), room: "" });
  });
}

/** Everybody may read problems, but not the addresses of hosts. So the id is a hash. */
export function hostSubject(
  { mac, name = "" }: HostDocument,
  { hash, meshId }: FeatureContext,
): ProblemSubject {
  const id = toHex(hash(utf8(`${meshId} ${mac}`))).slice(0, HOST_ID_LENGTH);
  return { kind: "host", id, name };
}
