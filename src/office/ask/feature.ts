// Ask: answers questions in plain words, for the page, the command line and the chats.
//
// It writes no table. A sentence that asks for a change is answered with what it would change, and
// the asker then calls that operation with their own permission.
//
// Every Pi answers from its own replica. When one dies, answers say how old its values are.

import { isRoomKind } from "#base/readings/kind";
import type { Feature } from "#feature/feature";
import { alertsFeature } from "../alerts/feature.ts";
import { calendarsFeature } from "../calendars/feature.ts";
import { controlFeature } from "../control/feature.ts";
import { historyFeature } from "../history/feature.ts";
import { networkFeature } from "../network/feature.ts";
import { nodesFeature } from "../nodes/feature.ts";
import { urgentlyChangedRooms } from "../overview/changed-rooms.ts";
import { overviewFeature } from "../overview/feature.ts";
import { peopleFeature } from "../people/feature.ts";
import { reportFeature } from "../report/feature.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { settingsFeature } from "../settings/feature.ts";
import { officeWeek } from "../settings/week.ts";
import { comfortIn } from "../thermostats/comfort.ts";
import { thermostatsFeature } from "../thermostats/feature.ts";
import { askOperations } from "./operations.ts";
import * as schemas from "./schemas.ts";
import type { AskServices } from "./view.ts";

export const askFeature: Feature<AskServices> = {
  tag: "Questions",
  schemas,
  operations: askOperations,
  create(context) {
    const { replica, use, subscribe } = context;
    const nodes = use(nodesFeature);
    const network = use(networkFeature);
    const people = use(peopleFeature);
    const rooms = use(roomsFeature);
    const office: AskServices["office"] = {
      rooms: (keys) => use(overviewFeature).rooms.list(keys),
      knownRooms: () => rooms.known(),
      readings: (keys) => {
        const all = keys ? [...keys].flatMap((key) => rooms.readingsIn(key)) : rooms.readings();
        return all.filter(({ kind }) => isRoomKind(kind));
      },
      changedRooms: (entries) => urgentlyChangedRooms(context, entries),
      nodes: () => nodes.list(),
      problems: () => use(alertsFeature).list(),
      network: () => network.list(),
      subnets: () => network.subnets(),
      zone: () => officeWeek(replica).zone,
      halfLifeMs: () => use(settingsFeature).now.occupancy.halfLifeMs,
      bookings: () => use(calendarsFeature).list(),
      comfortIn: (room) => comfortIn(use(thermostatsFeature), room),
      report: (span) => use(reportFeature).roomsDuring(span),
      subscribe,
    };
    const history = use(historyFeature);
    const thermostats = use(thermostatsFeature);
    return { office, people, history, outputs: use(controlFeature).outputs, thermostats };
  },
};
