import * as v from "valibot";
import { isPrivateMac, parseMac } from "../../base/mac.ts";
import { list, textParameter } from "../../feature/fields.ts";
import type { Operation } from "../../feature/operation.ts";
import { operation, Refused } from "../../feature/operation.ts";
import { phoneChange } from "./changes.ts";
import type { People } from "./people.ts";
import { SHARED_MAC } from "./people.ts";
import { phonesOf } from "./phones.ts";
import {
  callerSchema,
  hostSchema,
  PERSON_PATTERN,
  personBody,
  personSchema,
  phoneCode,
} from "./schemas.ts";
import { phoneTable } from "./tables.ts";

const person = textParameter("Ana", PERSON_PATTERN.source);
const MAC_PATTERN =
  "^[0-9A-Fa-f][02468ACEace]" +
  "(([:-][0-9A-Fa-f]{2}){5}|[0-9A-Fa-f]{10}|[0-9A-Fa-f]{2}(\\.[0-9A-Fa-f]{4}){2})$";
const deviceParams = v.object({
  person,
  mac: v.pipe(
    textParameter("3c:22:fb:01:02:03", MAC_PATTERN),
    v.description("With colons, dashes, dots or nothing between the digits."),
    v.check((text) => parseMac(text) !== undefined, "send a MAC address such as 3c:22:fb:01:02:03"),
    v.transform((text) => parseMac(text) ?? text),
  ),
});

const NOT_SEEN =
  "no Pi sees your device: connect it to the Pis' network, without a VPN, then try again";

export const peopleOperations: readonly Operation<People>[] = [
  operation({
    at: "GET /v1/network",
    summary: "The devices on the office network",
    needs: "view",
    returns: list(hostSchema),
    run: (_, people) => people.network(),
  }),
  operation({
    at: "GET /v1/people",
    summary: "The registered people, and whether they are in",
    needs: "view",
    returns: list(personSchema),
    run: (_, people) => people.list(),
  }),
  operation({
    at: "PUT /v1/people/{person}/devices/{mac}",
    summary: "Register your own device",
    needs: "use",
    params: deviceParams,
    query: v.strictObject({ code: v.exactOptional(phoneCode) }),
    answers: {
      204: "Registered.",
      409: "The name is taken: send the code of its owner.",
      422: "The name is not valid.",
    },
    run: ({ params: { person: name, mac }, query, caller, context }) => {
      const code = query.code ?? phoneTable.get(context.replica, mac)?.code;
      return caller.change([phoneChange(mac, name, code)]);
    },
  }),
  operation({
    at: "DELETE /v1/people/{person}/devices/{mac}",
    summary: "Remove one of your devices. All Pis wipe the name",
    needs: "use",
    params: deviceParams,
    answers: { 204: "Removed." },
    run: async ({ params: { person: name, mac }, caller, context }) => {
      const isRegistered = phonesOf(context.replica, name).some(({ key }) => key === mac);
      if (isRegistered) await caller.change([phoneChange(mac)]);
    },
  }),
  operation({
    at: "PUT /v1/people/{person}",
    summary: "Change your name, on one of your devices",
    needs: "use",
    params: v.object({ person }),
    body: personBody,
    answers: { 204: "Renamed.", 404: "Unknown person.", 409: "Somebody else has this name." },
    run: ({ params, body, caller, context }) => {
      const phones = phonesOf(context.replica, params.person);
      if (phones.length === 0) throw new Refused(404, `nobody is called "${params.person}"`);
      return caller.change(phones.map(({ key, value }) => phoneChange(key, body.name, value.code)));
    },
  }),
  operation({
    at: "GET /v1/me",
    summary: "The device that sends the request",
    needs: "view",
    returns: callerSchema,
    answers: {
      404: "The device is not known yet.",
      409: "Several devices use this MAC address.",
    },
    run: async ({ caller, context }, people) => {
      const { ip } = caller;
      // An address can have moved from one phone to another since the last look.
      const near = await people.deviceOf(caller);
      const device = near ?? (ip === undefined ? undefined : people.caller(ip));
      if (device === undefined) {
        throw new Refused(404, ip ? NOT_SEEN : "send this from your own device, not from the Pi");
      }
      const { mac, owner } = device;
      if (people.isShared(mac)) throw new Refused(409, SHARED_MAC);
      const code = near && phoneTable.get(context.replica, mac)?.code;
      const registered = { ...(owner && { person: owner }), ...(code && { code }) };
      return { mac, ip: device.ip, private_address: isPrivateMac(mac), ...registered };
    },
  }),
];
