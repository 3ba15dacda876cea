// Defines which hosts are listed as unknown because nobody has identified them. This is unrelated
// to the host state "unknown".

import type { HostDocument } from "../schemas.ts";

/** Whether a host is here, and has no name of any kind. */
export function isUnknownHost(host: HostDocument): boolean {
  const { state, name, person, node_name: pi, device, found, router } = host;
  return state === "here" && !router && (name ?? person ?? pi ?? device ?? found) === undefined;
}
