// Refuses data that was last used by a version before 0.8.0, without changing it. Only 0.8.0 can
// convert such data, and this version would silently lose parts of it.

import { join } from "node:path";
import { textOrEmpty } from "#base/optional-file";
import { err, ok, type Result } from "#base/result";
import { compareVersions } from "#base/text/version";
import type { Entry } from "#mesh/protocol/replica/entry";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { STORE_FILE } from "#mesh/store/header";
import type { Snapshot } from "#mesh/store/port";
import { readFromCopy } from "#mesh/store/unavailable-store";
import { nodeTable } from "#office/nodes/tables";
import { identityFromPem } from "#trust/keys/identity";
import {
  checkDataFormat,
  explainOlderData,
  OLDEST_VERSION,
  readMembership,
} from "#trust/members/membership-file";

/**
 * Fails with advice if a folder's data is too old. `subject` names the data in that message. The
 * value is "unreadable" if the database can't be read, which the store reports when it is opened.
 */
export function checkDataVersion(
  folder: string,
  subject = `The data in ${folder}`,
): Result<"current" | "unreadable"> {
  const format = checkDataFormat(folder);
  if (!format.ok) return format;

  const membership = readMembership(folder);
  if (membership.ok && membership.value?.checked) return ok("current");

  // SQLite writes to a folder even when it only reads.
  const snapshot = readFromCopy(join(folder, STORE_FILE));
  if (!snapshot.ok) return ok("unreadable");

  const version = findLastVersion(folder, decodeEntries(snapshot.value));
  const isTooOld = version !== undefined && compareVersions(version, OLDEST_VERSION) < 0;
  return isTooOld ? err(explainOlderData(subject)) : ok("current");
}

function decodeEntries({ origins }: Snapshot): Entry[] {
  const codec = createEntryCodec(new IdentityTable());
  return origins
    .flatMap(({ entries }) => entries)
    .map(({ body, signature }) => codec.decode(body, signature))
    .flatMap((entry) => (entry.ok ? entry.value : []));
}

/** Returns the version that last ran with a folder. */
function findLastVersion(folder: string, entries: readonly Entry[]): string | undefined {
  const identity = identityFromPem(textOrEmpty(join(folder, "identity.pem")));
  if (!identity.ok) return undefined;

  const own = entries.find(({ origin, key }) => origin === identity.value.id && nodeTable.has(key));
  return own && nodeTable.read(own)?.value.version;
}
