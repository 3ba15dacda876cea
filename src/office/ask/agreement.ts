import type { Intent } from "./intent.ts";

/** Meanings within a group differ in details, which the rules know better than the classifier. */
const GROUPS: readonly (readonly Intent["type"][])[] = [
  ["reading", "room", "extreme", "compare", "matching", "comfort", "advice"],
  ["past", "trend", "since", "periods", "usual"],
  ["who", "where", "away", "arrivals", "occupancy", "visits"],
  ["visits", "periods"],
  ["find", "occupancy", "matching", "extreme", "advice"],
  ["summary", "room", "rooms", "nodes", "sensors", "left-on"],
  ["device", "devices", "iam", "register"],
  ["target", "set-target", "set-how", "cannot"],
  ["help", "greeting", "thanks", "bye", "about"],
  ["future", "booking", "topic", "cannot"],
];

/** Whether two meanings of a question are about the same thing. */
export function agrees(one: Intent, other: Intent): boolean {
  const types = [one.type, other.type];
  return (
    one.type === other.type || GROUPS.some((group) => types.every((type) => group.includes(type)))
  );
}
