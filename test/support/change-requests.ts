// Lets tests of real nodes describe their setup with the same `Change`s as tests in memory do.

import type { Change } from "#base/change";
import { mayKeepHeating } from "#base/readings/fail-safe";
import { type Values, withValue } from "#base/settings/values";
import { failSafeOf } from "#firmware-bridge/actuators/catalogue";
import { toApiSettings } from "#office/devices/stored-settings";
import { until } from "./until.ts";

export type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

/** Sends a request and returns its document. Throws `HttpError`. */
type Send = (method: Method, path: string, body?: unknown) => Promise<unknown>;

/** A request that a Pi has refused. The status is 0 if the Pi did not answer. */
export class HttpError extends Error {
  readonly status: number;

  constructor(status: number, text: string) {
    super(`HTTP ${status}: ${text}`);
    this.status = status;
  }
}

/** The LWW maps whose key and value are the path and the body of a PUT. */
const PLAIN_ROUTES: Readonly<Record<string, string>> = {
  "host-label": "/v1/network",
  plan: "/v1/plan/places",
};

/**
 * Sends the REST requests that make these changes: one for all settings, and then one for each
 * other change. Throws `HttpError` at the first one that is refused.
 */
export async function requestChanges(changes: readonly Change[], send: Send): Promise<void> {
  const settings = changes.filter(({ key }) => /^setting\/(?!rules\.)/.test(key));
  let patch: Values = {};
  for (const { key, value } of settings) {
    patch = withValue(patch, key.slice("setting/".length).split("."), Object(value).value ?? null);
  }
  if (settings.length > 0) await send("PATCH", "/v1/settings", patch);

  for (const change of changes) {
    if (!settings.includes(change)) await requestChange(change, changes, send);
  }
}

async function requestChange({ key, value }: Change, all: readonly Change[], send: Send) {
  const [table = "", id = "", part = ""] = key.split("/");
  const fields = Object(value);
  const putOrDelete = (path: string, body: unknown) =>
    value === undefined ? send("DELETE", path) : send("PUT", path, body);

  switch (table) {
    case "device": {
      const password = all.find((one) => one.key === `device-password/${id}`)?.value;
      const needsCutOff = mayKeepHeating(failSafeOf(fields.platform), fields, "may-be-on-pi");
      const statement = needsCutOff && { has_cut_off: true };
      return putOrDelete(`/v1/devices/${id}`, { ...toApiSettings(fields), password, ...statement });
    }
    case "device-password":
      if (all.some((one) => one.key === `device/${id}`)) return;
      return send("PATCH", `/v1/devices/${id}`, { password: value ?? null });
    case "setting":
      return putOrDelete(`/v1/rules/${id.slice("rules.".length)}`, fields.value);
    case "room":
      if (fields.deleted) return send("DELETE", `/v1/rooms/${id}`);
      if (!(await exists(`/v1/rooms/${id}`, send))) await send("POST", "/v1/rooms", { name: id });
      return send("PATCH", `/v1/rooms/${id}`, fields);
    case "target":
      if (fields.preset) return send("PATCH", `/v1/thermostats/${id}`, { preset: fields.preset });
      if ((fields.value ?? null) === null) return send("DELETE", `/v1/targets/${id}/${part}`);
      return send("PUT", `/v1/targets/${id}/${part}?create=yes`, { value: fields.value });
    case "thermostat":
      // The heater may have been added just now, on another Pi.
      await until(`${id} has a thermostat`, () => exists(`/v1/thermostats/${id}`, send));
      return send("PATCH", `/v1/thermostats/${id}`, { [part]: value ?? null });
    case "switch": {
      const span = fields.forMs && { for: `${fields.forMs / 1_000}s` };
      return send("PUT", `/v1/actuators/${id}/${part}`, { state: fields.state, ...span });
    }
    case "calendar":
      return putOrDelete(`/v1/calendars/${id}`, { address: value });
    case "phone": {
      const { person } = value ? fields : Object(await send("GET", `/v1/network/${id}`));
      const query = fields.code ? `?code=${fields.code}` : "";
      return putOrDelete(`/v1/people/${encodeURIComponent(person)}/hosts/${id}${query}`, undefined);
    }
    case "pi":
      return send("PATCH", `/v1/nodes/${id}`, value);
    default: {
      const route = PLAIN_ROUTES[table];
      if (route === undefined) throw new Error(`Send the request for ${key} yourself.`);
      return putOrDelete(`${route}/${id}`, value);
    }
  }
}

async function exists(path: string, send: Send): Promise<boolean> {
  try {
    await send("GET", path);
    return true;
  } catch (error) {
    if (error instanceof HttpError && error.status === 404) return false;
    throw error;
  }
}
