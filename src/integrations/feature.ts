// Integrations: chats, Home Assistant, MQTT, InfluxDB, ntfy and webhooks. `all.ts` lists them.
//
// All Pis have the same settings for them, and one Pi at a time does each job. Each Pi writes which
// systems it can reach and what it has announced, so that nothing is said twice.
//
// When that Pi dies, the next one takes over once the others have had no contact with it for 20 s.

import type { Feature } from "../feature/feature.ts";
import { askFeature } from "../office/ask/feature.ts";
import { controlFeature } from "../office/control/feature.ts";
import { nodesFeature } from "../office/nodes/feature.ts";
import { roomsFeature } from "../office/rooms/feature.ts";
import { settingsFeature } from "../office/settings/feature.ts";
import { statusFeature } from "../office/status/feature.ts";
import { thermostatsFeature } from "../office/thermostats/feature.ts";
import { IntegrationsService } from "./load.ts";
import { INTEGRATION_TABLES } from "./tables.ts";

export const integrationsFeature: Feature<IntegrationsService> = {
  tables: INTEGRATION_TABLES,
  create(context) {
    const { use } = context;
    const settings = use(settingsFeature);
    const services = {
      ...use(askFeature),
      ...use(controlFeature),
      targets: use(roomsFeature).targets,
      thermostats: use(thermostatsFeature),
      status: use(nodesFeature).status,
      node: use(statusFeature),
    };
    return context.run(new IntegrationsService(settings, context, services));
  },
};
