import { oncePer } from "#base/once-per";
import { isBooleanKind, type Kind, UNITS, unitOf } from "#base/readings/kind";
import { isVisitorTarget, VISITOR_TARGETS } from "#base/readings/target-value";
import { err, ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import { MINUTE_MS } from "#base/time/time";
import { instant } from "#feature/fields";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ofTables } from "#mesh/tables/cached";
import { phoneTable } from "../network/tables.ts";
import { nodeName } from "../nodes/nodes.ts";
import { nodeTable } from "../nodes/tables.ts";
import { writerOf } from "../people/phones.ts";
import { targetTable } from "./tables.ts";
import type { AnyTargetView, TargetView } from "./views.ts";

/** Changes of one person within this time are undone together. A guess. */
const UNDO_TOGETHER_MS = 10 * MINUTE_MS;

type TargetRow = NonNullable<ReturnType<typeof targetTable.row>>;

/** All targets, cleared ones too. Each is the same object until it or a name changes. */
export const targetViews = ofTables([targetTable, nodeTable, phoneTable], (replica) =>
  targetTable.rows(replica).map(viewsIn(replica)),
);

/** Nodes and phones have the names of who set a target. */
const viewsIn = ofTables([nodeTable, phoneTable], (replica) =>
  oncePer((row: TargetRow): AnyTargetView => {
    const { room, kind } = row.key;
    const shown = (stored: number | null = null) =>
      stored !== null && isBooleanKind(kind) ? stored !== 0 : stored;
    // A value wins over clearing at the same time, so that no target disappears unnoticed.
    const writes = [row, ...row.concurrent];
    const winner = writes.find(({ value }) => typeof value?.value === "number") ?? row;
    return {
      room,
      kind,
      unit: unitOf(kind),
      value: shown(winner.value?.value),
      by: nodeName(replica, winner.by),
      ...writerOf(replica, winner),
      visitor: winner.author === undefined,
      usual: false,
      preset: winner.value?.preset,
      undo: shown(winner.value?.before),
      at: instant(winner.wallMs),
      concurrent: writes
        .filter((other) => other !== winner)
        .map((other) => ({
          value: shown(other.value?.value),
          by: nodeName(replica, other.by),
          at: instant(other.wallMs),
        })),
    };
  }),
);

/** The last temperature that somebody set or cleared, whether it still counts or not. */
export function storedTemperature(replica: Replica, room: string): AnyTargetView | undefined {
  const row = targetTable.row(replica, { room, kind: "temperature" });
  return row && viewsIn(replica)(row);
}

/** Reads the targets of rooms, and sets them for visitors. */
export class Targets {
  /** Thermostats replace these: their targets end at midnight, and a usual one follows. */
  inForce = (stored: readonly AnyTargetView[]) => stored;
  checkDate = (_room: string, _kind: Kind): Result<void, WriteRefusal> => ok(undefined);

  constructor(private readonly context: NodeContext) {}

  /** The targets that count now, and the cleared ones. */
  all(): readonly AnyTargetView[] {
    return this.inForce(targetViews(this.context.replica));
  }

  get(room: string, kind: Kind): TargetView | undefined {
    return this.all().find(
      (one): one is TargetView => one.room === room && one.kind === kind && one.value !== null,
    );
  }

  /** Sets a target for a visitor such as "MQTT". Null clears it. On disk when this returns. */
  set(room: string, kind: Kind, value: number | null, who: string): Result<void, WriteRefusal> {
    let allowed = checkVisitorTarget(kind, value);
    if (allowed.ok && value !== null) allowed = this.checkDate(room, kind);
    if (!allowed.ok) return allowed;
    const before = this.before(room, kind, value === null ? undefined : who);
    return targetTable.setAsVisitor(this.context, { room, kind }, { value, before }, who);
  }

  /** The target that undoing a visitor's new change restores: the last one of somebody else. */
  before(room: string, kind: Kind, visitor: string | undefined): number | null {
    const { mesh, replica, clock } = this.context;
    // An earlier incarnation of this node, known only to other nodes, may have set it too.
    mesh.mergeFormerIncarnation();
    const row = targetTable.row(replica, { room, kind });
    const heardMs = row && replica.get(row.by, targetTable.entryKey(row.key))?.heardMs;
    const isRecent = clock.monotonicMs() - (heardMs ?? -Infinity) < UNDO_TOGETHER_MS;
    const isSame = visitor !== undefined && row?.who === visitor && isRecent;
    const now = this.get(room, kind);
    const wanted = isSame ? row.value.before : now?.usual ? null : now?.value;
    return wanted === undefined || wanted === null ? null : Number(wanted);
  }
}

/** Refuses a target that a visitor may not set. Null clears it. */
export function checkVisitorTarget(kind: Kind, value: number | null): Result<void, WriteRefusal> {
  if (isVisitorTarget(kind, value)) return ok(undefined);
  const range = VISITOR_TARGETS[kind]?.join(" to ");
  const detail =
    range === undefined
      ? `visitors can't change a target for ${kind}: sign in, or use a link`
      : `choose a value from ${range} ${UNITS[unitOf(kind)].symbol}, or sign in to set others`;
  return err({ status: 403, detail });
}
