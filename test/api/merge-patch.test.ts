import assert from "node:assert/strict";
import test from "node:test";
import { type Values, valueAt, withValue } from "#base/settings/values";
import { SECOND_MS } from "#base/time/time";
import { FEATURES } from "#daemon/features";
import { MemoryOffice } from "../support/memory-office.ts";

type Field = readonly [key: string, value: unknown];

interface Example {
  /** The value of the path's parameter. */
  readonly id?: string;
  /** The part of the document that has the fields. */
  readonly part?: string;
  /** The first field is set once. The second is then set and cleared again. */
  readonly fields: readonly [Field, Field];
}

const EXAMPLES: Readonly<Record<string, Example>> = {
  "/v1/devices/{id}": {
    id: "desk",
    part: "settings",
    fields: [
      ["offsets.humidity", 2],
      ["offsets.temperature", -1],
    ],
  },
  "/v1/rooms/{room}": {
    id: "lab",
    fields: [
      ["bookable", false],
      ["floor", "2"],
    ],
  },
  "/v1/rules/{id}": {
    id: "stuffy",
    part: "rule",
    fields: [
      ["above", 800],
      ["room", "lab"],
    ],
  },
  "/v1/settings": {
    part: "values",
    fields: [
      ["week.friday", "closed"],
      ["week.monday", "closed"],
    ],
  },
  "/v1/thermostats/{room}": {
    id: "lab",
    fields: [
      ["hours.friday", "closed"],
      ["hours.monday", "closed"],
    ],
  },
  "/v1/network/{mac}": {
    id: "3c:2a:f4:01:02:03",
    fields: [
      ["name", "Printer"],
      ["watched", true],
    ],
  },
  "/v1/nodes/{node}": {
    fields: [
      ["name", "desk-pi"],
      ["room", "hall"],
    ],
  },
};
/** Administrators and people only have a name, which is required. */
const SINGLE_FIELD = ["/v1/administrators/{id}", "/v1/people/{person}"];

test("every PATCH keeps the fields that it doesn't mention, and null clears", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-pi", "lab");
  await pi.addDevices({
    sensors: [{ id: "desk", platform: "push", name: "Desk" }],
    actuators: [{ platform: "relay", name: "heater", kind: "heating", pin: 17 }],
  });
  const operations = FEATURES.flatMap((feature) => feature.operations ?? []);
  const routes = operations.filter(({ method }) => method === "PATCH").map(({ path }) => path);
  assert.deepEqual(routes.sort(), [...Object.keys(EXAMPLES), ...SINGLE_FIELD].sort());

  for (const [route, { id = pi.host.id, part, fields }] of Object.entries(EXAMPLES)) {
    const path = route.replace(/\{\w+\}/, id);
    const patchAndRead = async ([key, value]: Field) => {
      await pi.call(`PATCH ${path}`, withValue({}, key.split("."), value));
      await office.run(5 * SECOND_MS);
      const document = await pi.call<Values>(`GET ${path}`);
      return fields.map(([name]) => valueAt(part ? document[part] : document, name.split(".")));
    };

    const [kept, cleared] = fields;
    const [, unset] = await patchAndRead(kept);
    assert.deepEqual(await patchAndRead(cleared), [kept[1], cleared[1]], route);
    assert.deepEqual(await patchAndRead([cleared[0], null]), [kept[1], unset], route);
  }
});
