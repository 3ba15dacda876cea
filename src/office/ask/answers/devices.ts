import { splitAddress } from "../../../base/id.ts";
import { wordsOf } from "../../../base/text/words.ts";
import { SECOND_MS } from "../../../base/time/time.ts";
import type { NodeView } from "../../nodes/nodes.ts";
import type { HostDocument } from "../../people/schemas.ts";
import { isWithin } from "../intent.ts";
import type { AskView } from "../view.ts";
import type { Answering, Lines } from "./phrasing.ts";
import { type AnswerLine, LINES_MAX, type Phrasing } from "./phrasing.ts";
import { refusal } from "./presence.ts";

export const answerDevice: Answering<"device"> = (view, phrasing, { mac }) => {
  if (view.audience === "public") return [{ text: phrasing.noData("peopleWithheld") }];
  const device = view.devices.find((one) => one.mac === mac);
  if (device === undefined) return [{ text: phrasing.noData("deviceUnknown", { mac }) }];
  return [deviceLine(phrasing, device)];
};

/** "Ip of ana's phone", "ip of the lab pi", "who has 192.168.1.20", "ip of the printer". */
export const answerDevices: Answering<"devices"> = (
  view,
  phrasing,
  { people, where, name, every },
) => {
  const nodeLines = (nodes: readonly NodeView[]) => {
    const lines = nodes.map((node) => nodeLine(phrasing, node));
    return firstLines(phrasing, lines);
  };
  if ((where.scope === "rooms" || every === "node") && people.length === 0 && name === "") {
    return nodeLines(view.nodes.filter(({ room }) => isWithin(where, room)));
  }
  const pis = view.nodes.filter((one) => one.name === name || hostsOf(one).includes(name));
  if (pis.length > 0) return nodeLines(pis);
  if (view.audience === "public") return [{ text: phrasing.noData("peopleWithheld") }];
  if (people.length > 0) {
    return people.flatMap((person): Lines => {
      const own = view.devices.filter((one) => one.person === person);
      if (own.length > 0) return own.map((device) => deviceLine(phrasing, device));
      return [refusal(view, phrasing) ?? { text: phrasing.noData("deviceNone", { person }) }];
    });
  }
  if (name === "") {
    const owned = view.devices.filter(({ person }) => person !== undefined);
    if (every === "count") {
      const text = phrasing.text("devicesOwned", { count: String(owned.length) });
      return [{ text }, unownedLine(view, phrasing)];
    }
    if (every === undefined || owned.length === 0) return [{ text: phrasing.text("deviceWhich") }];
    const lines = owned.map((device) => deviceLine(phrasing, device));
    return [...firstLines(phrasing, lines), { text: phrasing.text("devicesWithoutPis") }];
  }
  const named = view.devices.filter(
    ({ ips, hostname = "" }) =>
      ips.includes(name) ||
      wordsOf(hostname)
        .join(" ")
        .includes(name.replace(/(?<=...)s$/, "")),
  );
  if (named.length === 0) return [{ text: phrasing.noData("deviceUnnamed", { name }) }];
  return named.map((device) => deviceLine(phrasing, device));
};

/** A long list ends with the number of lines that are left out. */
function firstLines(phrasing: Phrasing, lines: Lines): Lines {
  if (lines.length <= LINES_MAX) return lines;
  const more = phrasing.text("more", { count: String(lines.length - LINES_MAX) });
  return [...lines.slice(0, LINES_MAX), { text: `… ${more}.` }];
}

/** Counts the devices that nobody registered, except the Pis. Visitors' phones are not listed. */
function unownedLine(view: AskView, phrasing: Phrasing): AnswerLine {
  if (view.hidesDevices) return { text: phrasing.noData("devicesHidden") };
  const pis = new Set(view.nodes.flatMap(hostsOf));
  const unowned = view.devices.filter(
    ({ person, ips }) => person === undefined && !ips.some((ip) => pis.has(ip)),
  );
  const text = phrasing.text("devicesUnowned", { count: String(unowned.length) });
  return { text, ageMs: 0, sources: [...new Set(view.devices.flatMap(({ seen_by }) => seen_by))] };
}

function deviceLine(phrasing: Phrasing, device: HostDocument): AnswerLine {
  const { mac, ips, hostname, person, seen_by: sources } = device;
  const ageMs = device.age_s * SECOND_MS;
  const name = [person, hostname].filter(Boolean).join(", ");
  const slots = { name, mac, ip: ips.join(", "), ago: phrasing.ago(ageMs) };
  return { text: phrasing.text(name === "" ? "deviceAt" : "deviceOf", slots), ageMs, sources };
}

function nodeLine(phrasing: Phrasing, node: NodeView): AnswerLine {
  const { name, ageMs, id } = node;
  const ip = phrasing.list([...new Set(hostsOf(node))]);
  return { text: phrasing.text("nodeAt", { node: name, ip }), ageMs, sources: [id] };
}

function hostsOf({ addresses }: NodeView): readonly string[] {
  return addresses.flatMap((address) => splitAddress(address)?.host ?? []);
}
