import type { ProblemAudience } from "#base/problems/order";
import type { HostDocument } from "./schemas.ts";

/**
 * A host as a reader may see it. The API, the live socket and the answers all use this.
 *
 * Only administrators learn when somebody left. A host without a name can be a person's too: she
 * may have removed her registration, or never made one.
 */
export function hostFor(reader: ProblemAudience, host: HostDocument): HostDocument {
  if (reader === "administrators") return host;

  const { found: _, ...withoutFound } = host;
  const showsTime = host.state === "here" || isEquipment(host);
  return {
    ...(isPersonal(host) ? withoutFound : host),
    last_seen: showsTime ? host.last_seen : null,
    // Her first visit may have been her last.
    ...(!showsTime && { first_seen: null }),
  };
}

function isEquipment({ person, name, pi, device, router }: HostDocument): boolean {
  return person === undefined && (name ?? pi ?? device ?? router) !== undefined;
}

/** Whether the found name of a host can reveal a person. A repeater answers for phones too. */
function isPersonal(host: HostDocument): boolean {
  const hasUser = host.person !== undefined || host.requested_for !== undefined;
  return hasUser || host.private_address || host.shared === true;
}
