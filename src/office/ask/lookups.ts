// Reads parts of an `AskView` without computing its complete lists, if the view allows that.

import { isOfType } from "#base/problems/fault";
import type { Problem } from "#base/problems/problem";
import type { FullRoomView, KnownRoom } from "../rooms/views.ts";
import type { AskView } from "./view.ts";

export function knownRooms(view: AskView): readonly KnownRoom[] {
  return view.shortcuts?.knownRooms ?? view.rooms;
}

export function roomIn(view: AskView, key: string): FullRoomView | undefined {
  return view.shortcuts ? view.shortcuts.room(key) : view.rooms.find(({ room }) => room === key);
}

export function ruleAlerts(view: AskView): readonly Problem[] {
  return view.shortcuts?.ruleAlerts ?? view.problems.filter((alert) => isOfType(alert, "rule"));
}

export function personNames(view: AskView): readonly string[] {
  return view.shortcuts?.personNames ?? view.people.map(({ person }) => person);
}
