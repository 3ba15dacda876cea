import "./thermostat.css";
import type { RenderableProps } from "preact";
import { useRef, useState } from "preact/hooks";
import type { RoomDocument } from "#office/rooms/schemas";
import type { ThermostatDocument, ThermostatWish } from "#office/thermostats/schemas";
import { besidesOverride } from "#office/thermostats/shared/next-change";
import { explainThermostat } from "#office/thermostats/shared/states";
import { nodeNowMs } from "../browser/node-clock.ts";
import type { LiveOffice } from "../connection/office.ts";
import { errorText, send } from "../connection/requests.ts";
import { may, useUser } from "../connection/user.ts";
import { nextChangeText, reasonOf } from "../control/outputs.tsx";
import { HowToGetPermission } from "../forms/allowed.tsx";
import { CardError, RadioButtons } from "../parts/controls.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";
import { ThermostatBadge } from "./badge.tsx";
import { lastTarget, Target, TargetActions } from "./target.tsx";
import { Week } from "./week.tsx";

/** Three quarters of a circle, open at the bottom. */
const ARC = "M18.9 81.1a44 44 0 1 1 62.2 0";

interface Props {
  readonly office: LiveOffice;
  readonly room: RoomDocument;
  readonly thermostat: ThermostatDocument;
}

/** A room's thermostat and its week. The children are the room's values and its chart. */
export function Thermostat({ office, room, thermostat, children }: RenderableProps<Props>) {
  const locale = useLocale();
  const { t: tCommon, format } = locale;
  const t = useTexts("week");
  const [error, setError] = useState("");
  const why = useRef<HTMLParagraphElement>(null);
  const { room: key, mode, modes, state, preset, target, saving } = thermostat;
  // The thermostat's copy of this reading arrives seconds later.
  const reading = room.readings.temperature;
  const temperature = reading === undefined || reading.stale ? null : Number(reading.value);
  const isAllowed = may(useUser(), "use", key);
  const last = lastTarget(room);
  const today = typeof last?.value === "number" ? last.value : null;
  const isByPerson = today !== null || state === "today";
  const isFault =
    (temperature === null && !thermostat.has_valve) || state === "window" || state === "frost";
  const isSaving = preset === "saving" && mode !== "off";
  const shown = isSaving ? saving : target;
  const save = async (wish: ThermostatWish) => {
    const result = await send("PATCH", `/v1/thermostats/${key}`, wish);
    setError(result.ok ? "" : errorText(result, tCommon));
  };
  const button = (text: string, wish: ThermostatWish, look = "secondary small") => {
    const press = () => {
      // The button disappears when its change has arrived.
      why.current?.focus();
      void save(wish);
    };
    return (
      <button type="button" class={look} onClick={press}>
        {text}
      </button>
    );
  };
  const degrees = format.temperature;
  const outputs = thermostat.outputs.flatMap((id) => office.outputs.get(id) ?? []);
  const next = besidesOverride(thermostat.next);
  return (
    <div class="with-thermostat">
      <section class={`panel thermostat ${mode} ${thermostat.action}`} aria-label={t("title")}>
        <div class="dial" style={{ "--target": shown, "--now": temperature }}>
          <svg class="scale" viewBox="0 0 100 100" aria-hidden="true">
            <path d={ARC} />
            <path d={ARC} class="filled" pathLength={1} />
            <circle class="knob" cx="18.9" cy="81.1" r="4" />
            {temperature !== null && <circle class="now" cx="18.9" cy="81.1" r="1.6" />}
          </svg>
          <ThermostatBadge thermostat={thermostat} />
          <Target room={key} target={last} scheduled={shown} usual={target} />
          <p class="measured">
            {t("now")} <b>{temperature === null ? "–" : degrees(temperature)}</b>
          </p>
        </div>
        <p class={isFault ? "because fault" : "because"} role="status" tabindex={-1} ref={why}>
          {explainThermostat({ ...thermostat, temperature }, format.formats, {
            nowMs: nodeNowMs(),
            degrees,
          })}
        </p>
        {next && <p class="muted">{nextChangeText(next, locale)}</p>}
        {outputs
          .filter((one) => one.wanted === null || one.mode !== "automatic")
          .map((one) => (
            <p class="fault" key={one.output}>
              {one.name}: {reasonOf(one, locale)}
            </p>
          ))}
        {isAllowed ? (
          <>
            <p class="actions">
              {mode === "off" && button(t("turnOn"), { mode: modes.at(-1) ?? mode }, "")}
              {today !== null && button(t("makeUsual"), { usual: today })}
              {isByPerson && button(t("backToSchedule"), { preset: "schedule" })}
              {isSaving && !isByPerson && button(t("usualToday"), { preset: "usual" })}
              {!isSaving && mode !== "off" && button(t("saveToday"), { preset: "saving" })}
            </p>
            <RadioButtons
              title={t("mode")}
              options={modes.map((value) => [value, t(`modes.${value}`)])}
              selected={mode}
              onSelect={(chosen) => void save({ mode: chosen })}
            />
          </>
        ) : (
          <HowToGetPermission to="use" />
        )}
        {isByPerson && last && <TargetActions room={key} target={last} dial={shown} />}
        <CardError text={error} close={() => setError("")} />
      </section>
      {children}
      <Week thermostat={thermostat} />
    </div>
  );
}
