// Demo: lets the page cut the demo's network in two. Only the Pis of `watercooler demo` have it.
//
// A Pi passes each request on to the demo process that started it. It searches a simulated
// network, and hears simulated Bluetooth sensors instead of real devices.

import * as v from "valibot";
import { DAY_MS } from "../../base/time/time.ts";
import type { Feature, FeatureContext } from "../../feature/feature.ts";
import { textParameter } from "../../feature/fields.ts";
import type { Operation } from "../../feature/operation.ts";
import { operation } from "../../feature/operation.ts";
import { devicesFeature } from "../../office/devices/feature.ts";
import { peopleFeature } from "../../office/people/feature.ts";
import { targetBody } from "../../office/rooms/schemas.ts";
import type { DemoChannel } from "./demo-channel.ts";
import { VISITOR } from "./network.ts";
import * as schemas from "./schemas.ts";

export interface DemoContext extends FeatureContext {
  /** Only on a node of the demo. */
  readonly demo: DemoChannel | undefined;
}

/** How long a Pi of the demo keeps the means of minutes. */
const MINUTES_MS = 70 * DAY_MS;
const STATE = { 200: "The state." };

const operations: readonly Operation<DemoChannel>[] = [
  operation({
    at: "GET /v1/demo",
    summary: "The two halves of the demo's network",
    returns: schemas.demoSchema,
    answers: STATE,
    run: (_, demo) => demo.ask("look"),
  }),
  ...(["cut", "heal"] as const).map((change) =>
    operation({
      at: `POST /v1/demo/${change}`,
      summary: change === "cut" ? "Cut the demo's network in two" : "Reconnect the two halves",
      needs: "nothing",
      returns: schemas.demoSchema,
      answers: { 202: "It happens within seconds." },
      run: (_, demo: DemoChannel) => demo.ask(change),
    }),
  ),
  operation({
    at: "PUT /v1/demo/halves/{half}/target",
    summary: "Set the open space's target in one half",
    needs: "nothing",
    params: v.object({ half: textParameter("0") }),
    body: targetBody,
    returns: schemas.demoSchema,
    answers: STATE,
    run: ({ params, body }, demo) =>
      demo.ask({ half: Number(params.half), targetC: Number(body.value) }),
  }),
];

export const demoFeature: Feature<DemoChannel, DemoContext> = {
  schemas,
  operations,
  create(context) {
    // The browser runs on the same machine as the Pis, so its own address says nothing.
    const people = context.use(peopleFeature);
    const { demo } = context;
    if (demo === undefined) return undefined;
    people.ownMachine = () => people.caller(VISITOR.ip);
    // The Pi would forget the phones that left on Friday before it knows their owners.
    people.search.keepMsMin = 7 * DAY_MS;
    context.use(devicesFeature).search.skipsBuses = true;
    // The Pi would delete last month's minutes before the office's settings could arrive.
    Object.assign(context.config.history, { minutesMs: MINUTES_MS });
    return demo;
  },
};
