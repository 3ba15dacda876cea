import type { NodeId } from "../../base/id.ts";
import { KINDS, UNITS, unitOf } from "../../base/readings/kind.ts";
import type { Switched } from "../../base/readings/output.ts";
import type { Reason } from "../../base/readings/output-reason.ts";
import { explainReason } from "../../base/readings/output-reason.ts";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "../../base/time/time.ts";
import { instant } from "../../feature/fields.ts";
import { compareTexts } from "../../mesh/protocol/crdt/lattice.ts";
import type { OriginState } from "../../mesh/protocol/replica/origin-state.ts";
import type { Replica } from "../../mesh/protocol/replica/replica.ts";
import { type OutputDevice, officeDevices, servingPi } from "../devices/devices.ts";
import type { Devices } from "../devices/feature.ts";
import { deviceProblemTable } from "../devices/tables.ts";
import { offlineNodes } from "../nodes/contact.ts";
import { nodeName, nodeRoom } from "../nodes/nodes.ts";
import type { RoomView } from "../rooms/views.ts";
import type { Decision } from "./decide.ts";
import type { OutputDocument, ReceiptDocument } from "./schemas.ts";
import { outputTable, type ReceiptRecord, receiptTable, switchTable } from "./tables.ts";

/** An output as every node sees it. */
export interface OutputView extends OutputDocument {
  /** The Pi that `node` names. */
  readonly pi: NodeId;
  /** Nobody can switch it on for longer. */
  readonly longestRunMs: Millis;
  /** The time in the last request that its node has heard. */
  readonly heardRequestMs?: Millis | undefined;
}

/** The decision that follows from a receipt (`checkReceipt`). */
type ReceiptCheck = (receipt: ReceiptRecord) => Decision | undefined;

export function outputDocument(view: OutputView): OutputDocument {
  const { pi: _pi, longestRunMs: _longest, heardRequestMs: _heard, ...document } = view;
  return document;
}

/** Puts the current reading into the reason, which has the one from the time of switching. */
export function withCurrentValue(output: OutputView, rooms: readonly RoomView[]): OutputView {
  const { reason: old, room, wanted } = output;
  if (!("value" in old)) return output;
  const { readings = [] } = rooms.find((one) => one.room === room) ?? {};
  const now = readings.find(({ kind, stale }) => kind === old.kind && !stale);
  if (now === undefined) return output;
  const reason = { ...old, value: Number(now.value) };
  return { ...output, reason, because: explain(reason, wanted ?? "off") };
}

/** The devices that a dead node has left on, such as an air conditioner with infrared. */
export function leftOn(node: OriginState, devices: Devices): readonly string[] {
  const { replica } = devices.context;
  return outputTable.rowsIn(node).flatMap(({ key, value }) => {
    const device = officeDevices(replica).get(key);
    if (device === undefined || value.stays !== 1 || value.state === "off") return [];
    const pi = servingPi(device, devices.workingPis(), replica) ?? device.pi;
    return pi === node.origin ? `${device.name} in ${device.room ?? nodeRoom(replica, pi)}` : [];
  });
}

/** The outputs of the office, by room and id. No Pi can add one, or speak for another Pi's. */
export function outputViews(devices: Devices, check: ReceiptCheck): readonly OutputView[] {
  const { replica, self, clock } = devices.context;
  const nowMs = clock.monotonicMs();
  const offline = new Set(offlineNodes(replica, self, nowMs));
  const working = devices.workingPis();
  const viewOf = (device: OutputDevice): OutputView => {
    const { id, name, pi, config, room = nodeRoom(replica, pi) } = device;
    const node = servingPi(device, working, replica) ?? pi;
    const isOnline = working.has(node) && !offline.has(node);
    const row = outputTable.row(replica, node, id);
    const now = isOnline && row?.value.isOver !== 1 ? row?.value : undefined;
    const piName = nodeName(replica, node);
    const found = now && check(now.decision)?.reason;
    const silence: Reason = { type: isOnline ? "asked" : "offline", node: piName };
    const reason: Reason = now === undefined ? silence : (found ?? { type: "rule" });
    const request = now?.request;
    const lost = now?.heard?.isLost === 1 ? LOST : undefined;
    const isUnheard = isWaiting(replica, { room, output: id }, row?.value.heard?.wallMs);
    const waiting = isUnheard ? WAITING : undefined;
    const laterMs = Math.max(0, nowMs - (row?.heardMs ?? nowMs));
    const endMs = clock.wallMs() + Math.max(0, (request?.leftMs ?? 0) - laterMs);
    const problem = isOnline
      ? (deviceProblemTable.get(replica, node, id)?.problem ?? lost)
      : waiting;
    return {
      room,
      output: id,
      name,
      kind: config.kind,
      node: piName,
      wanted: now?.decision.state ?? null,
      sent: now?.sent ?? null,
      state: (now?.isConfirmed === 1 && (now.valve ?? now).state) || null,
      ...(now?.valve && { setpoint: now.valve.setpoint ? now.valve.setpoint / 100 : null }),
      since: instant(row?.value.wallMs ?? clock.wallMs()),
      mode: request === undefined ? "automatic" : "by-hand",
      ...(request?.who !== undefined && { who: request.who }),
      // To the minute, so that it is the same each time.
      ...(request && { until: instant(Math.round(endMs / MINUTE_MS) * MINUTE_MS) }),
      because: now && !found ? UNTRUE : explain(reason, now?.decision.state ?? "off"),
      reason,
      ...(problem !== undefined && { problem }),
      pi: node,
      longestRunMs: config.longestRunMs,
      heardRequestMs: now?.heard?.wallMs,
    };
  };
  return [...officeDevices(replica).values()]
    .flatMap((device) => (device.role === "output" ? viewOf(device) : []))
    .sort(
      (left, right) =>
        compareTexts(left.room, right.room) || compareTexts(left.output, right.output),
    );
}

/** Whether there is a later request for an output than the one that its Pi has heard. */
export function isWaiting(
  replica: Replica,
  key: Pick<OutputView, "room" | "output">,
  heardRequestMs: Millis = 0,
): boolean {
  return (switchTable.row(replica, key)?.wallMs ?? 0) > heardRequestMs;
}

/** The last changes of an output, the newest first. */
export function receiptViews(
  replica: Replica,
  { pi, output }: OutputView,
  check: ReceiptCheck,
): readonly ReceiptDocument[] {
  return receiptTable
    .rowsIn(replica.state(pi))
    .flatMap(({ key, value }) => (key.output === output ? [value] : []))
    .sort((left, right) => right.number - left.number)
    .map((receipt) => {
      const reason = check(receipt)?.reason;
      const { state, wallMs } = receipt;
      const because = reason === undefined ? UNTRUE : explain(reason, state);
      const byHand = reason?.type === "by-hand" && { who: reason.who };
      const why = { because, ...(reason && { reason }), valid: reason !== undefined };
      return { at: instant(wallMs), state, ...byHand, ...why };
    });
}

const LOST = "the last request to switch it came too late, or has ended early: switch it again";
const WAITING = "the last request to switch it is stored, and waits until its Pi is back";
const UNTRUE = "The reason that its Pi gives is not true.";

/** Says in one English sentence why an output is on or off. */
export function explain(reason: Reason, state: Switched): string {
  return explainReason(reason, state, "en", {
    quantity: (kind, value) => {
      const text = String(Number(value.toFixed(KINDS[kind].decimals)));
      return `${text} ${UNITS[unitOf(kind)].symbol}`.trim();
    },
    span,
  });
}

/** "4 h", "5 min" */
function span(spanMs: Millis): string {
  if (spanMs >= HOUR_MS && spanMs % HOUR_MS === 0) return `${spanMs / HOUR_MS} h`;
  if (spanMs >= MINUTE_MS) return `${Math.round(spanMs / MINUTE_MS)} min`;
  return `${Math.round(spanMs / SECOND_MS)} s`;
}
