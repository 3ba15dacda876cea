// Raises the alert `reference-broken` for each user that can't work.

import { fault } from "#base/problems/fault";
import { type Problem, problemOf, THE_OFFICE } from "#base/problems/problem";
import type { FeatureContext } from "#feature/feature";
import type { User } from "#feature/reference";
import { deviceName } from "../devices/former-names.ts";
import { roomsFeature } from "../rooms/feature.ts";
import { listUsers } from "./declared.ts";
import type { OfficeLayout } from "./layout.ts";
import { type Break, findBreak } from "./requirements.ts";

export function referenceProblems(layout: OfficeLayout, context: FeatureContext): Problem[] {
  // In most offices, nothing names a room or a device, and the layout is never built.
  const users = listUsers(context, "alerted").filter(({ needs }) => needs.length > 0);
  if (users.length === 0) return [];

  const { now } = layout;
  const problems = users.flatMap((user) => {
    const found = findBreak(user, now);
    return found === undefined ? [] : describeBreak(user, found, context);
  });

  // A user with several rows, such as a destination, only gets one alert.
  return [...new Map(problems.map((problem) => [problem.id, problem])).values()];
}

function describeBreak(user: User, found: Break, { replica, use }: FeatureContext): Problem {
  const { reason, device, room, floor, kind = "" } = found;
  const figures = {
    user: `${user.type}/${user.id}`,
    user_name: user.name,
    switches: user.switches ?? "",
    why: reason,
    device_name: device === undefined ? "" : deviceName(replica, device),
    place_name: room === undefined ? (floor ?? "") : use(roomsFeature).nameOf(room),
    kind,
  };
  return problemOf(fault("reference-broken", figures), { subject: THE_OFFICE, room: "" });
}
