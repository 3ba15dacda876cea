import type { ProblemAudience } from "../../base/problems/order.ts";
import type { HostDocument } from "./schemas.ts";

/**
 * A host as a reader may see it. The API, the live socket and the answers all use this.
 *
 * Only administrators learn when somebody left. A host without a name can be a person's too: she
 * may have removed her registration, or never made one.
 */
export function hostFor(reader: ProblemAudience, host: HostDocument): HostDocument {
  if (reader === "administrators") return host;

  const showsTime = host.state === "here" || isEquipment(host);
  return { ...host, last_seen: showsTime ? host.last_seen : null };
}

function isEquipment({ person, name, pi, router }: HostDocument): boolean {
  return person === undefined && (name ?? pi ?? router) !== undefined;
}
