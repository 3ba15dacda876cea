// Lets administrators try out thermostat temperatures or a ventilation rule on a room's past
// readings. A chart shows when the actuator would have been on.

import { useLayoutEffect, useState } from "preact/hooks";
import type { ActuatorDocument, RulePreviewDocument } from "#office/control/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import { errorText, send } from "../connection/requests.ts";
import { CatchUpNotice } from "../history/catch-up-notice.tsx";
import { SecondaryButton, Select, submitting } from "../parts/controls.tsx";
import { type Locale, useLocale, useTexts } from "../texts/locale.ts";

const KINDS = ["heating", "cooling", "ventilation"] as const;
/** The initial values of a ventilation rule. The limits are only guesses. */
const FAN_RULE = { kind: "co2", above: 900, hysteresis: 100, switch: "ventilation" };
/** The size of the SVG's view box. */
const WIDTH = 600;
const HEIGHT = 120;
const MARGIN = 6;

interface Props {
  readonly room: RoomDocument;
  readonly actuators: readonly ActuatorDocument[];
}

export function RulePreview({ room, actuators }: Props) {
  const locale = useLocale();
  const { t, format } = locale;
  const kinds = KINDS.filter(
    (kind) =>
      actuators.some((actuator) => actuator.kind === kind) &&
      room.readings[kind === "ventilation" ? "co2" : "temperature"] !== undefined,
  );

  const [chosenKind, setChosenKind] = useState(kinds[0]);
  const [numbers, setNumbers] = useState({ above: String(FAN_RULE.above), comfort: "", eco: "" });
  const [isOccupied, setOccupied] = useState(false);
  const [preview, setPreview] = useState<RulePreviewDocument | undefined>();
  const [message, setMessage] = useState("");

  // Clear the result when an input changes, because it only applies to the values that were tried.
  useLayoutEffect(() => {
    setPreview(undefined);
    setMessage("");
  }, [chosenKind, numbers, isOccupied]);
  if (chosenKind === undefined) return null;

  // Ventilation is controlled by a rule, whereas heating and cooling have a thermostat.
  const isRule = chosenKind === "ventilation";
  const rule = {
    ...FAN_RULE,
    room: room.room,
    above: Number(numbers.above),
    ...(isOccupied && { while: "occupied" }),
  };

  const runPreview = async () => {
    setMessage("");
    const degC = (text: string) => (text === "" ? undefined : format.toCelsius(Number(text)));
    const proposed = { kind: chosenKind, comfort: degC(numbers.comfort), eco: degC(numbers.eco) };
    const result = await (isRule
      ? send("POST", "/v1/rules/preview", { room: room.room, rule })
      : send("POST", `/v1/thermostats/${room.room}/preview`, proposed));
    setPreview(result.ok ? (result.document as RulePreviewDocument) : undefined);
    if (!result.ok) setMessage(errorText(result, t));
  };

  const saveRule = async () => {
    const result = await send("POST", "/v1/rules", rule);
    setMessage(result.ok ? t("ruleUsed") : errorText(result, t));
  };

  return (
    <details class="rule-preview">
      <summary>{t("tryRule")}</summary>
      <form onSubmit={submitting(runPreview)}>
        <Select
          aria-label={t("actuatorsTitle")}
          value={chosenKind}
          options={kinds.map((kind) => [kind, t(`actuators.${kind}`)])}
          choose={setChosenKind}
        />
        {(isRule ? (["above"] as const) : (["comfort", "eco"] as const)).map((name) => (
          <label key={name}>
            {t(`previewFields.${name}`)}{" "}
            <input
              type="number"
              step="any"
              required={isRule}
              placeholder={isRule ? "" : t("asNow")}
              value={numbers[name]}
              onInput={(event) => setNumbers({ ...numbers, [name]: event.currentTarget.value })}
            />{" "}
            {format.unit(isRule ? "ppm" : "degC")}
          </label>
        ))}
        {isRule && (
          <label>
            <input
              type="checkbox"
              checked={isOccupied}
              onChange={(event) => setOccupied(event.currentTarget.checked)}
            />{" "}
            {t("onlyOccupied")}
          </label>
        )}
        <button type="submit">{t("tryNow")}</button>
      </form>
      {preview !== undefined && (
        <>
          {preview.complete === false && <CatchUpNotice reload={runPreview} />}
          <p role="status">{resultText(preview, locale)}</p>
          <PreviewChart preview={preview} />
          <p class="note">{t("previewNote")}</p>
          {isRule && (
            <SecondaryButton onClick={() => void saveRule()}>{t("useRule")}</SecondaryButton>
          )}
        </>
      )}
      {message !== "" && <p role="status">{message}</p>}
    </details>
  );
}

function resultText(
  { from, to, on_s: onS, empty_s: emptyS, unknown_s: unknownS }: RulePreviewDocument,
  { t }: Locale,
): string {
  // Only count the time for which the room has readings.
  const days = (Date.parse(to) - Date.parse(from)) / 86_400_000 - unknownS / 86_400;
  const hours = (seconds: number) => Math.round(seconds / 3_600);
  const empty = hours(emptyS ?? 0);
  return t(empty > 0 ? "ruleResultWithEmpty" : "ruleResult", {
    days: Math.max(1, Math.round(days)),
    count: hours(onS),
    empty,
  });
}

/** Draws the readings as a line, and shades the periods in which the rule applied. */
function PreviewChart({ preview }: { readonly preview: RulePreviewDocument }) {
  const { format } = useLocale();
  const t = useTexts("common");
  const { kind, points } = preview;
  const values = points.flatMap(([, value]) => value ?? []);
  if (kind === null || values.length < 2) return null;

  const low = Math.min(...values);
  const high = Math.max(...values);
  const x = (index: number) => (index / points.length) * WIDTH;
  const y = (value: number) =>
    HEIGHT - MARGIN - ((value - low) / (high - low || 1)) * (HEIGHT - 2 * MARGIN);

  let linePath = "";
  let onPath = "";
  for (const [index, [, value, share]] of points.entries()) {
    const [, previousValue = null, previousShare = 0] = points[index - 1] ?? [];

    // `share` is the fraction of this step in which the rule applied. Draw it at the start of the
    // step if it continues the previous period, and otherwise at the end.
    const start = previousShare ? index : index + 1 - share;
    if (share > 0) onPath += `M${x(start).toFixed(2)} 0V${HEIGHT}h${x(share).toFixed(2)}V0Z`;

    const isGap = previousValue === null;
    if (value !== null)
      linePath += `${isGap ? "M" : "L"}${x(index).toFixed(1)} ${y(value).toFixed(1)}`;
  }

  const firstAndLastDate = [points[0]?.[0], points.at(-1)?.[0]].map((time) =>
    format.date(time ?? preview.to),
  );
  const range = [high, low].map((value) => format.quantity(kind, value));
  return (
    <figure>
      <div class="preview-scale">
        <span>{range[0]}</span>
        <span>{range[1]}</span>
      </div>
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${t(`${kind}.title`, { ns: "kinds" })}: ${range.join(" – ")}`}
      >
        <path class="on" d={onPath} />
        <path class="line" d={linePath} />
      </svg>
      <figcaption>
        <span>{firstAndLastDate[0]}</span>
        <span class="preview-key">{t("ruleApplied")}</span>
        <span>{firstAndLastDate[1]}</span>
      </figcaption>
    </figure>
  );
}
