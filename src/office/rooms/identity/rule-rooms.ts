// Finds the rooms that rules refer to. A rule can be written before its room exists, and then has
// the room's name instead of its key. The two differ if a Pi or a script later adds the room in a
// building, as in `pantry-boston`.

import type { Rule } from "#config/shared/rule";
import { findRoom } from "../find-room.ts";
import type { KnownRoom } from "../views.ts";

interface KnownRooms {
  known(): readonly KnownRoom[];
  isDeleted(key: string): boolean;
}

export class RuleRooms {
  private written: readonly Rule[] = [];
  private known: readonly KnownRoom[] = [];
  private resolved: readonly Rule[] = [];

  constructor(private readonly rooms: KnownRooms) {}

  /**
   * Returns the rules with their rooms' keys. The array is reused until a rule or a key changes.
   */
  resolve(written: readonly Rule[]): readonly Rule[] {
    if (written.every(({ room }) => room === undefined)) return written;

    const known = this.rooms.known();
    if (written === this.written && known === this.known) return this.resolved;

    const resolved = written.map((rule) => {
      if (rule.room === undefined || this.rooms.isDeleted(rule.room)) return rule;
      return { ...rule, room: findRoom(rule.room, known) ?? rule.room };
    });
    const hasMoved = resolved.some(({ room }, index) => room !== this.resolved[index]?.room);
    if (written !== this.written || hasMoved) this.resolved = resolved;

    this.written = written;
    this.known = known;
    return this.resolved;
  }
}
