// Reports problems about the hosts that an administrator has chosen to watch.

import { utf8 } from "#base/bytes/bytes";
import { fault } from "#base/problems/fault";
import { type Problem, type ProblemSubject, problemOf } from "#base/problems/problem";
import type { FeatureContext } from "#feature/feature";
import type { Network } from "./network.ts";
import type { HostDocument } from "./schemas.ts";

const HOST_ID_LENGTH = 8;

/** Returns a problem for each watched host that is gone, or that no Pi can check. */
export function hostProblems(network: Network, context: FeatureContext): readonly Problem[] {
  return network.watched().flatMap((host) => {
    // "not-checked" isn't a problem yet, because a Pi has only just started looking for the host.
    if (host.state === "here" || host.reason === "not-checked") return [];

    const hostFault = fault(host.state === "gone" ? "host-missing" : "host-unwatched");
    return problemOf(hostFault, { subject: hostSubject(host, context), room: "" });
  });
}

/** Identifies a host by a hash, because everyone may read problems, but not MAC addresses. */
export function hostSubject(
  { mac, name = "" }: HostDocument,
  { hash, meshId }: FeatureContext,
): ProblemSubject {
  const id = hash(utf8(`${meshId} ${mac}`))
    .toHex()
    .slice(0, HOST_ID_LENGTH);
  return { kind: "host", id, name };
}
