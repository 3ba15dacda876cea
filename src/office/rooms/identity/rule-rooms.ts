// Finds the rooms that the office's alert and switching rules refer to. A rule can be written
// before its room exists, and then has the room's name instead of its key. For example, a rule says
// `pantry`, and a Pi later adds that room in the Boston building, with the key `pantry-boston`.

import type { Rule } from "#config/shared/rule";
import { findRoom } from "../find-room.ts";
import type { KnownRoom } from "../views.ts";

interface KnownRooms {
  known(): readonly KnownRoom[];
  isDeleted(key: string): boolean;
}

export class RuleRooms {
  private lastRules: readonly Rule[] = [];
  private lastRooms: readonly KnownRoom[] = [];
  private resolved: readonly Rule[] = [];
  private readonly rooms: KnownRooms;

  constructor(rooms: KnownRooms) {
    this.rooms = rooms;
  }

  /**
   * Returns the rules with their rooms' keys. The array is reused until a rule or a key changes.
   */
  resolve(written: readonly Rule[]): readonly Rule[] {
    if (written.every(({ room }) => room === undefined)) return written;

    const known = this.rooms.known();
    if (written === this.lastRules && known === this.lastRooms) return this.resolved;

    const resolved = written.map((rule) => {
      // The key of a deleted room isn't looked up, because it could match another room's name.
      if (rule.room === undefined || this.rooms.isDeleted(rule.room)) return rule;
      return { ...rule, room: findRoom(rule.room, known) ?? rule.room };
    });
    const hasChangedKey = resolved.some(({ room }, index) => room !== this.resolved[index]?.room);
    if (written !== this.lastRules || hasChangedKey) this.resolved = resolved;

    this.lastRules = written;
    this.lastRooms = known;
    return this.resolved;
  }
}
