// One person's turn at one Pi: what they see there, how they choose, and how their requests are
// entered in the ledger.

import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { pick, SeededRandom } from "#base/random";
import type { MemoryPi } from "../../support/memory-office.ts";
import { findConsequences } from "./consequences.ts";
import { creation, type Fields, flatten, listThings, type Shown, type Wish } from "./ledger.ts";
import type { Site } from "./site.ts";

/** A kind of step. Its weight says how often it is chosen. */
export type Action = readonly [weight: number, play: (turn: Turn) => unknown];

/** The numbers from which a step makes its choices. They stay valid when a history is shortened. */
export interface Choices {
  /** Picks the device, room or rule. Steps often share it, so that their changes collide. */
  readonly subject: number;
  readonly seed: number;
}

export class Turn {
  private readonly random: SeededRandom;
  readonly site: Site;
  readonly pi: MemoryPi;
  readonly shown: Shown;
  private readonly choices: Choices;

  constructor(site: Site, pi: MemoryPi, shown: Shown, choices: Choices) {
    this.site = site;
    this.pi = pi;
    this.shown = shown;
    this.choices = choices;
    this.random = new SeededRandom(choices.seed);
  }

  get rooms(): string[] {
    return listThings(this.shown, "room/").map(({ id }) => id);
  }

  get plugs() {
    return this.listDevicesWith("address");
  }

  get thermometers() {
    return this.listDevicesWith("id");
  }

  get rules() {
    return listThings(this.shown, "setting/rules.");
  }

  pick<T>(options: readonly T[]): T {
    assert.ok(options.length > 0);
    return pick(this.random, options) as T;
  }

  pickSubject<T>(things: readonly T[]): T | undefined {
    return things[this.choices.subject % things.length];
  }

  /** The wish behind a merge patch. A field that already has its value isn't being changed. */
  edit(key: string, patch: unknown): Wish {
    const before = this.shown.things.get(key) ?? {};
    const changed = Object.entries(flatten(patch)).filter(
      ([field, value]) => !isDeepStrictEqual(before[field], value),
    );
    return { type: "edit", key, fields: Object.fromEntries(changed) };
  }

  /** Sends a request, unless it would change nothing. Returns whether it was acknowledged. */
  async ask(request: string, body: object | undefined, ...wishes: Wish[]): Promise<boolean> {
    if (wishes.every(isEmpty)) return false;

    const response = await this.site.send(this.pi, request, body);
    if (response === undefined) return false;

    this.record(wishes);
    return true;
  }

  /** Adds something whose ID the Pi chooses. `prefix` is the part of its key before that ID. */
  async add(request: string, prefix: string, body: Fields): Promise<void> {
    const response = await this.site.send(this.pi, request, body);
    if (response === undefined) return;

    const key = `${prefix}${response.id}`;
    const changes = this.site.office.pis.flatMap((pi) => this.site.ledgerOf(pi).changes);
    assert.ok(
      !changes.some((change) => change.key === key),
      `reused ID: ${key} has existed before`,
    );
    this.record([creation(key, body)]);
  }

  private record(wishes: readonly Wish[]): void {
    this.site.record(this.pi, [...findConsequences(wishes, this.shown), ...wishes]);
  }

  /** They are sorted by this field, because their IDs change when a history is shortened. */
  private listDevicesWith(field: string) {
    return listThings(this.shown, "device/")
      .filter(({ fields }) => field in fields)
      .sort((left, right) => String(left.fields[field]).localeCompare(String(right.fields[field])));
  }
}

export function isEmpty({ type, fields }: Wish): boolean {
  return type === "edit" && Object.keys(fields).length === 0;
}
