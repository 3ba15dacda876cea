import type { TFunction } from "i18next";
import { compareNames } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";
import "./devices.css";
import { useMemo, useState } from "preact/hooks";
import { groupBy } from "#base/group-by";
import type { DeviceDocument } from "#office/devices/schemas";
import { signalQuality } from "#office/devices/shared/signal";
import type { ReadingDocument } from "#office/rooms/schemas";
import { addDeviceHref, deviceHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { outputLabel } from "../control/outputs.tsx";
import { ProblemNotes } from "../problems/notes.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import { search } from "../search/find.ts";
import { roomName } from "../texts/format.ts";
import { type Locale, useLocale } from "../texts/locale.ts";
import { useDevices } from "./use-devices.ts";

/** A longer list has a filter. */
const SHORT = 8;
/** A phone draws this many rows without a stutter. */
const SHOWN_MAX = 100;
/** A script may send values for hundreds of rooms. */
const VALUES_MAX = 6;

interface Props {
  readonly office: LiveOffice;
  /** Only the devices of this room. */
  readonly room?: string;
  /** Only the devices of the Pi with this id. */
  readonly pi?: string;
}

/** Devices by room. Rooms in which a device has a problem come first. */
export function DeviceList({ office, room, pi }: Props) {
  const tCommon = useTexts("common");
  const t = useTexts("devices");
  const [filter, setFilter] = useState("");
  const query = room ? `?room=${room}` : pi && `?node=${pi}`;
  const { devices, readings } = useDevices(office, query);
  const problems = useProblems();
  const isFine = ({ id, state }: DeviceDocument) =>
    state === "ok" && problems.about("device", id).length === 0;
  // Not with each change of the office: sorting 1,000 devices takes a phone some frames.
  const all = useMemo(
    () =>
      (devices ?? [])
        .filter((one) => one.room === (room ?? one.room) || readings.has(one.id))
        .filter((one) => pi === undefined || one.pi === pi || one.served_by === pi)
        .map((device) => {
          const note = [
            roomName(device.room),
            piName(device.pi, office),
            t(`states.${device.state}`),
          ];
          return { device, name: device.name, note: [...note, device.platform].join(" ") };
        })
        .sort(
          (left, right) =>
            Number(isFine(left.device)) - Number(isFine(right.device)) ||
            compareNames(roomName(left.device.room), roomName(right.device.room)) ||
            compareNames(left.name, right.name),
        ),
    [devices, readings, t],
  );
  const found = useMemo(() => search(filter, all).map(({ device }) => device), [filter, all]);
  return (
    <section class="devices" aria-labelledby="devices-title">
      <div class="title">
        <h2 id="devices-title">{tCommon("tabs.devices")}</h2>
        <a href={addDeviceHref()}>{t("addDevice")}</a>
        {all.length > SHORT && (
          <input
            type="search"
            aria-label={t("filter")}
            placeholder={t("filter")}
            onInput={(event) => setFilter(event.currentTarget.value)}
          />
        )}
      </div>
      {[...groupBy(found.slice(0, SHOWN_MAX), (one) => room ?? one.room)].map(([key, inRoom]) => (
        <div key={key} class="panel">
          {room === undefined && <h3>{roomName(key)}</h3>}
          <ul class="pis">
            {inRoom.map((device) => (
              <Row key={device.id} office={office} device={device} all={readings.get(device.id)} />
            ))}
          </ul>
        </div>
      ))}
      <p class="muted" role="status">
        {found.length > SHOWN_MAX && t("moreDevices", { count: found.length - SHOWN_MAX })}
        {devices &&
          found.length === 0 &&
          (filter ? tCommon("nothingFound", { text: filter }) : t("noDevices"))}
      </p>
    </section>
  );
}

interface RowProps {
  readonly office: LiveOffice;
  readonly device: DeviceDocument;
  readonly all: readonly ReadingDocument[] | undefined;
}

function Row({ office, device, all = [] }: RowProps) {
  const locale = useLocale();
  const t = useTexts("devices");
  const output = office.outputs.get(device.id);
  const fresh = all.filter(({ stale, kind }) => !stale && kind !== "relay");
  return (
    <li>
      <a href={deviceHref(device.id)}>{device.name}</a>
      <DeviceState device={device} />
      <span>
        {output && <b>{outputLabel(output, locale.t)} </b>}
        {valuesText(fresh, locale)}
        {!output && fresh.length === 0 && <span class="muted">{t("noValues")}</span>}
        <small class="muted">{radioText(device, t)}</small>
      </span>
      <span class="muted pi">{piName(device.served_by ?? device.pi, office)}</span>
      <ProblemNotes problems={useProblems().about("device", device.id)} />
    </li>
  );
}

export function DeviceState({ device: { state } }: { device: DeviceDocument }) {
  const t = useTexts("devices");
  return (
    <span class={state === "ok" ? "state" : "state bad"}>
      <span aria-hidden="true">{state === "ok" ? "●" : "✕"}</span> {t(`states.${state}`)}
    </span>
  );
}

/** For example "Battery 80 % · Good signal". Empty for a wired device. */
export function radioText({ battery, signal }: DeviceDocument, t: TFunction<"devices">): string {
  const parts = [
    battery !== undefined && t("battery", { percent: battery }),
    signalText(signal, t),
  ];
  return parts.filter(Boolean).join(" · ");
}

export function signalText(signal: number | undefined, t: TFunction<"devices">): string {
  return signal === undefined ? "" : t(`signals.${signalQuality(signal)}`);
}

type Measured = Pick<ReadingDocument, "kind" | "value" | "unit">;

/** For example "21.5 °C · Motion: none". */
export function valuesText(values: readonly Measured[], { t, format }: Locale): string {
  const textOf = ({ kind, value, unit }: Measured) => {
    const text = format.value(kind, value);
    if (format.unit(unit) !== "") return `${text}\u00a0${format.unit(unit)}`;
    return kind === "relay" ? text : `${t(`${kind}.title`, { ns: "kinds" })}:\u00a0${text}`;
  };
  return values.slice(0, VALUES_MAX).map(textOf).join(" · ");
}

export function piName(id: string, { nodes }: LiveOffice): string {
  return nodes.get(id)?.name ?? "–";
}
