import { unitOf } from "../../../base/readings/kind.ts";
import { explainReason } from "../../../base/readings/output-reason.ts";
import type { Millis } from "../../../base/time/time.ts";
import { endOfRequest, type OutputView, withCurrentValue } from "../../control/output-views.ts";
import { isWithin, type Of } from "../intent.ts";
import type { AskView } from "../view.ts";
import { type AnswerLine, LINES_MAX, notAll, type Phrasing } from "./phrasing.ts";
import { answerReading } from "./readings.ts";

/** Says whether outputs are on, and why. "Is the heater on" also asks for a radiator. */
export function answerOutput(
  view: AskView,
  phrasing: Phrasing,
  asked: Of<"output">,
): readonly AnswerLine[] {
  const { outputName, outputKind } = asked.output;
  const { where } = asked;
  const found = view.outputs.filter(
    ({ room, name, kind }) => isWithin(where, room) && (name === outputName || kind === outputKind),
  );
  if (found.length === 0) {
    if (outputKind !== "light") return [missing(phrasing, asked)];
    // A light sensor tells if it is on.
    return answerReading(view, phrasing, { type: "reading", kind: "light", where, isRated: true });
  }
  const isOn = ({ state }: OutputView) => Number(state === "on");
  const shown = found.toSorted((one, other) => isOn(other) - isOn(one)).slice(0, LINES_MAX);
  return [
    ...shown.map((one) => stateLine(withCurrentValue(one, view.rooms), phrasing, view.wallMs)),
    ...notAll(phrasing, found, LINES_MAX),
  ];
}

/** Says how to switch an output, if exactly one is meant. Answering switches nothing. */
export function answerSwitch(
  view: AskView,
  phrasing: Phrasing,
  asked: Of<"switch">,
): readonly AnswerLine[] {
  const { where, state, forMs } = asked;
  const { outputName, outputKind } = asked.output;
  const found = view.outputs.filter(
    ({ room, name, kind }) =>
      isWithin(where, room) &&
      (outputName === undefined ? kind === outputKind : name === outputName),
  );
  const [one, ...others] = found;
  if (one === undefined) return [missing(phrasing, asked)];
  if (others.length > 0) {
    const choices = found.map(({ room, name }) => `${name} (${phrasing.room(room)})`);
    return [{ text: phrasing.text("outputWhich", { choices: phrasing.list(choices) }) }];
  }
  const { room, output, node } = one;
  const text = phrasing.text("switchHow", { slug: room, output, value: state });
  return [{ text, sources: [node], wantedSwitch: { room, output, state, forMs } }];
}

function missing(phrasing: Phrasing, { output, where }: Of<"output" | "switch">): AnswerLine {
  const rooms = where.scope === "rooms" ? phrasing.rooms(where.rooms) : phrasing.text("anyRoom");
  return { text: phrasing.text("outputMissing", { output: output.text, rooms }) };
}

/** "Lab: heating is on. Temperature is 19.4 degrees, and the target is 21 degrees." */
function stateLine(
  { room, name, kind, state, wanted, sinceWallMs, reason, leftMs, node }: OutputView,
  phrasing: Phrasing,
  wallMs: Millis,
): AnswerLine {
  const why = explainReason(reason, wanted ?? "off", phrasing.language.name, {
    quantity: (measured, value) => phrasing.quantity(value, unitOf(measured)),
    span: (spanMs) => phrasing.span(spanMs),
    until: leftMs === undefined ? undefined : phrasing.clock(endOfRequest(leftMs, wallMs)),
  });
  const text = phrasing.text(state === undefined ? "outputUnknown" : STATES[state], {
    room: phrasing.room(room),
    output: kind === "switch" ? name : phrasing.output(kind),
    when: phrasing.moment(sinceWallMs),
    why,
  });
  return { text, sources: [node] };
}

const STATES = { on: "outputOn", off: "outputOff" } as const;
