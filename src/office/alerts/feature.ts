// Alerts: one list of everything that needs attention, with its room and what to do.
//
// It writes no table. Every Pi computes the list from what the Pis say about themselves and their
// devices. When a Pi dies, that is an alert, and its other problems are unknown until it is back.

import { toHex, utf8 } from "../../base/bytes/bytes.ts";
import { shortId } from "../../base/id.ts";
import type { Feature, FeatureContext } from "../../feature/feature.ts";
import { list } from "../../feature/fields.ts";
import { operation } from "../../feature/operation.ts";
import { calendarsFeature } from "../calendars/feature.ts";
import { deviceOfSensor } from "../devices/changes.ts";
import { devicesFeature } from "../devices/feature.ts";
import type { DeviceDocument } from "../devices/schemas.ts";
import { deviceDocuments, troubledDevices } from "../devices/status.ts";
import { nodesFeature } from "../nodes/feature.ts";
import type { NodeView } from "../nodes/nodes.ts";
import { peopleFeature } from "../people/feature.ts";
import type { HostDocument } from "../people/schemas.ts";
import { roomsFeature } from "../rooms/feature.ts";
import type { AlertDocument } from "./schemas.ts";
import * as schemas from "./schemas.ts";

export const alertsFeature: Feature<Alerts> = {
  schemas,
  operations: [
    operation({
      at: "GET /v1/alerts",
      summary: "Everything that needs attention",
      returns: list(schemas.alertSchema),
      answers: { 200: "The problems of Pis, devices, calendars and watched hosts." },
      run: (_, alerts: Alerts) => alerts.list(),
    }),
  ],
  create: (context) => new Alerts(context),
};

/** Checks about the whole office, or about a job that moves from Pi to Pi. */
const OFFICE_CHECK =
  /^(?:announce|chat|clock|conduct|forgery|influx|mqtt|rules|settings|version)\b/;
const BROKER = "office/mqtt";
const HOST_ID_LENGTH = 8;

/** The Pi, device or calendar of a cause, and whether this Pi can tell that the cause is over. */
export interface AlertSubject extends Pick<AlertDocument, "name" | "room"> {
  readonly isKnown: boolean;
}

/** A cause is `TYPE/ID/ABOUT`, or `office/ABOUT`. A calendar has the id of its room. */
export class Alerts {
  constructor(private readonly context: FeatureContext) {}

  list(): readonly AlertDocument[] {
    const { use } = this.context;
    const pis = use(nodesFeature).list();
    const devices = troubledDevices(use(devicesFeature));
    const calendars = use(calendarsFeature).list();
    return [
      ...pis.flatMap(piAlerts).filter(({ about }) => !about.startsWith("calendar ")),
      ...devices.map((device) => deviceAlert(device, pis)),
      ...calendars.flatMap(({ room, problem }) => (problem ? calendarAlert(room, problem) : [])),
      ...use(peopleFeature)
        .watched()
        .flatMap((host) => hostAlert(host, this.idOf(host))),
    ];
  }

  /** Everybody may read alerts, but not the addresses of hosts. */
  private idOf({ mac }: HostDocument): string {
    const { hash, meshId } = this.context;
    return toHex(hash(utf8(`${meshId} ${mac}`))).slice(0, HOST_ID_LENGTH);
  }

  /** Looks up causes. Undefined: it is about the office, or its subject was removed. */
  subjects(): (cause: string) => AlertSubject | undefined {
    const { use } = this.context;
    const pis = use(nodesFeature).list();
    const devices = deviceDocuments(use(devicesFeature));
    const readings = use(roomsFeature).readings();
    const calendars = use(calendarsFeature).list();
    const hosts = use(peopleFeature).watched();
    return (cause) => {
      const [type, id, about] = cause.split("/");
      const host = hosts.find((one) => type === "host" && this.idOf(one) === id);
      if (host) return { name: host.name ?? "", room: "", isKnown: host.state === "here" };
      const pi = pis.find((one) => type === "pi" && shortId(one.id) === id);
      if (pi) return { name: pi.name, room: pi.room, isKnown: pi.state === "alive" };
      const calendar = calendars.find(({ room }) => type === "calendar" && room === id);
      if (calendar) return { name: "Calendar", room: calendar.room, isKnown: true };
      const device = devices.find((one) => type === "device" && one.id === id);
      if (device === undefined) return undefined;
      // After a restart, a Pi takes a while to notice that a sensor is still silent.
      const isHeard =
        about === "battery"
          ? device.battery !== undefined
          : device.role === "output" ||
            readings.some(({ sensorKey, stale }) => !stale && deviceOfSensor(sensorKey) === id);
      return { name: device.name, room: device.room, isKnown: device.state === "ok" && isHeard };
    };
  }
}

function piAlerts({ id, name, room, state, attention = [] }: NodeView): readonly AlertDocument[] {
  const joined = { about: "offline", detail: attention.map(({ detail }) => detail).join("; ") };
  return (state === "alive" ? attention : [joined]).map(({ about, detail: text }) => {
    const own = `${OFFICE_CHECK.test(about) ? "office" : `pi/${shortId(id)}`}/${about}`;
    return { type: "pi", name, room, about, text, cause: about.startsWith("mqtt ") ? BROKER : own };
  });
}

function calendarAlert(room: string, text: string): AlertDocument {
  const cause = `calendar/${room}/failing`;
  return { type: "calendar", name: "Calendar", room, about: "failing", text, cause };
}

function hostAlert({ name = "", state, reason }: HostDocument, id: string): AlertDocument[] {
  if (state === "here" || reason === "not-checked") return [];
  const text =
    state === "gone"
      ? "it does not answer on the network: check its power and its cable"
      : "no Pi can see it, so it is not watched: the page Network says why";
  return [{ type: "host", name, room: "", about: "missing", text, cause: `host/${id}/missing` }];
}

function deviceAlert(device: DeviceDocument, pis: readonly NodeView[]): AlertDocument {
  const { id, name, room, pi, state, problem: text = "" } = device;
  const about = state === "ok" ? "battery" : "failing";
  let cause = `device/${id}/${about}`;
  if (text.startsWith("can't use the MQTT broker")) cause = BROKER;
  else if (about === "failing" && pis.some((one) => one.id === pi && one.state !== "alive")) {
    // The Pi that took it over may be too far away.
    cause = `pi/${shortId(pi)}/offline`;
  }
  return { type: "device", name, room, about, text, cause };
}
