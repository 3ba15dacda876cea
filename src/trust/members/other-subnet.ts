// Tells administrators about the `access.networks` setting when a Pi joins from another subnet.
//
// A Pi only accepts visitors from its own subnets and from those that the setting lists. After a
// failover, or through an mDNS reflector, a browser can end up at a Pi in another subnet, which
// would refuse it.

import type { NodeId } from "#base/id";
import { isPartOf } from "#base/network/private-networks";
import { fault } from "#base/problems/fault";
import { type Problem, problemOf, THE_OFFICE } from "#base/problems/problem";
import { DAY_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { subnetTable } from "#office/network/tables";
import { nodeName } from "#office/nodes/node-views";
import { officeWallMs } from "#office/nodes/office-clock";
import { settingsFeature } from "#office/settings/feature";
import { admittedTable } from "./tables.ts";

/** The notice expires automatically, because an office may keep its subnets apart on purpose. */
const NOTICE_MS = 3 * DAY_MS;

/**
 * Returns at most one notice, about a recently added Pi that shares no subnet with the Pi that
 * admitted it. There is none if visitors have no access, or if the setting covers all their
 * subnets.
 */
export function otherSubnetNotice(context: FeatureContext): readonly Problem[] {
  const { replica, use } = context;
  const { visitors, networks } = use(settingsFeature).now.access;
  const nowMs = officeWallMs(context);
  const recent = admittedTable.rows(replica).filter(({ wallMs }) => nowMs - wallMs < NOTICE_MS);
  if (visitors === "none" || recent.length === 0) return [];

  const currentSubnets = subnetTable.rows(replica).filter(({ value }) => value.role !== "left");
  const subnetsOf = (pi: NodeId) =>
    currentSubnets.filter((row) => row.origin === pi).map((row) => row.key);

  for (const { key } of recent) {
    const newPiSubnets = subnetsOf(key.node);
    const admitterSubnets = subnetsOf(key.admitter);
    if (newPiSubnets.length === 0 || admitterSubnets.length === 0) continue;
    if (newPiSubnets.some((subnet) => admitterSubnets.includes(subnet))) continue;

    const missing = [...admitterSubnets, ...newPiSubnets].filter(
      (subnet) => !networks.some((network) => isPartOf(subnet, network)),
    );
    if (missing.length === 0) continue;

    const figures = { node_name: nodeName(replica, key.node), subnets: missing.join(", ") };
    return [problemOf(fault("pi-in-other-subnet", figures), { subject: THE_OFFICE, room: "" })];
  }

  return [];
}
