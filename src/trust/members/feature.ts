// The members feature manages which Pis belong to the office. `docs/internals/trust.md` describes
// the design.
//
// Administrators create and revoke join codes, and remove Pis. Any Pi can admit a new Pi that has a
// valid code, and records that the code was used. Each Pi also serves its own Debian package, so
// that a new Pi can be installed without a build.
//
// A Pi that fails remains a member until someone removes it. The Pis that it admitted remain
// members even then.

import { type Fault, fault } from "#base/problems/fault";
import type { Feature, FeatureContext } from "#feature/feature";
import { records } from "#feature/reference";
import { fullAccessOperation } from "./full-access.ts";
import { reportCodesAndBackups } from "./join-code-alerts.ts";
import { checkKeptIds, joinCodeOperations, unrevokedCodes, usersOf } from "./join-codes.ts";
import { KeptPackage } from "./kept-package.ts";
import { memberOperations } from "./members.ts";
import { otherSubnetNotice } from "./other-subnet.ts";
import { packageOperations } from "./package-operations.ts";
import { PackagePublisher } from "./package-publisher.ts";
import * as schemas from "./schemas.ts";
import { admittedTable, joinCodeTable, MEMBER_TABLES, packageTable } from "./tables.ts";

export const membersFeature: Feature<{ context: FeatureContext; keptPackage: KeptPackage }> = {
  tag: "Pis",
  tables: [...MEMBER_TABLES, packageTable],
  references: records(["pi"], admittedTable, joinCodeTable),
  schemas,
  operations: [
    ...memberOperations,
    ...joinCodeOperations,
    fullAccessOperation,
    ...packageOperations,
  ],
  // When an administrator is removed, the IDs listed to keep must be their own tokens or join
  // codes.
  checkChanges: (changes, { context }) => checkKeptIds(changes, context.replica),
  problems: (_members, context) => [
    ...otherSubnetNotice(context),
    ...reportCodesAndBackups(context),
  ],
  create(context) {
    context.run({ faults: () => [...otherOffice(context), ...overusedCode(context)] });
    // The copy of the Debian package that this Pi serves to new Pis.
    const keptPackage = new KeptPackage(context.config.updateDir, context.version, context.clock);
    context.run(new PackagePublisher(context, keptPackage));
    return { context, keptPackage };
  },
};

/** Reports another office nearby. Two Pis that start at the same moment may each create one. */
function otherOffice({ discovery }: FeatureContext): readonly Fault[] {
  const [other] = discovery.state()?.others ?? [];
  return other ? [fault("other-office", { address: other.address ?? "?" })] : [];
}

/** Reports a code that was used too often. During a partition, each side counts uses separately. */
function overusedCode({ replica }: FeatureContext): readonly Fault[] {
  // `uses` is how many Pis a code allows, and `used` is how many have joined with it.
  const overused = unrevokedCodes(replica)
    .map(({ key, value: { uses } }) => ({ used: usersOf(replica, key).size, uses }))
    .find(({ used, uses }) => used > uses);
  return overused ? [fault("join-code-overused", overused)] : [];
}
