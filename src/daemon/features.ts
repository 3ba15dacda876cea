import type { DemoContext } from "../demo/feature.ts";
import { demoFeature } from "../demo/feature.ts";
import { doctorFeature } from "../doctor/feature.ts";
import type { Feature } from "../feature/feature.ts";
import { WRITER_TABLES } from "../feature/writers.ts";
import { integrationsFeature } from "../integrations/feature.ts";
import type { KeyRules } from "../mesh/key-rules.ts";
import { TableSet } from "../mesh/tables/table-set.ts";
import { accessFeature } from "../office/access/feature.ts";
import { alertsFeature } from "../office/alerts/feature.ts";
import { askFeature } from "../office/ask/feature.ts";
import { calendarsFeature } from "../office/calendars/feature.ts";
import { controlFeature } from "../office/control/feature.ts";
import { devicesFeature } from "../office/devices/feature.ts";
import { historyFeature } from "../office/history/feature.ts";
import { networkFeature } from "../office/network/feature.ts";
import { silentNodes } from "../office/nodes/contact.ts";
import { nodesFeature } from "../office/nodes/feature.ts";
import { peopleFeature } from "../office/people/feature.ts";
import { reportFeature } from "../office/report/feature.ts";
import { roomsFeature } from "../office/rooms/feature.ts";
import { settingsFeature } from "../office/settings/feature.ts";
import { statusFeature } from "../office/status/feature.ts";
import { thermostatsFeature } from "../office/thermostats/feature.ts";
import { updatesFeature } from "../office/updates/feature.ts";
import { membersFeature } from "../trust/members/feature.ts";
import type { TrustContext } from "../trust/trust-context.ts";
import type { BackupContext } from "./backup/feature.ts";
import { backupFeature } from "./backup/feature.ts";
import { addressFeature } from "./office-address.ts";

type NodeForFeatures = TrustContext & BackupContext & DemoContext;

/**
 * All features, in the order in which they are created and started. Each may use those above it.
 * Routes, permissions, `/openapi.json`, the live socket, health and metrics come from this list.
 */
export const FEATURES: readonly Feature<unknown, NodeForFeatures>[] = [
  nodesFeature,
  addressFeature,
  settingsFeature,
  devicesFeature,
  networkFeature,
  peopleFeature,
  roomsFeature,
  thermostatsFeature,
  calendarsFeature,
  accessFeature,
  statusFeature,
  historyFeature,
  controlFeature,
  updatesFeature,
  alertsFeature,
  reportFeature,
  askFeature,
  membersFeature,
  integrationsFeature,
  backupFeature,
  doctorFeature,
  demoFeature,
];

/** All kinds of replicated data. */
export const tables = new TableSet([
  ...WRITER_TABLES,
  ...FEATURES.flatMap(({ tables = [] }) => tables),
]);

/** The rules of Watercooler's keys, the same for the daemon and the simulator. */
export const keyRules: KeyRules = { tables, silentNodes };
