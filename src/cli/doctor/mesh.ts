import * as v from "valibot";
import { groupBy } from "../../base/group-by.ts";
import { KIND_NAMES, KINDS } from "../../base/readings/kind.ts";
import { isDistinctName } from "../../base/text/distinct-name.ts";
import { type Finding, fine, warning } from "../../doctor/finding.ts";
import { type NodeDocument, nodeSchema } from "../../office/nodes/schemas.ts";
import { readingSchema, roomSchema } from "../../office/rooms/schemas.ts";
import { emptyIfFailed, type NodeClient } from "../client.ts";
import { ago, quantity } from "../format.ts";

type Nodes = readonly NodeDocument[];

/** Checks the whole mesh, as seen by one node. A check is left out if the node refuses it. */
export function checkMesh(client: NodeClient): Promise<readonly Finding[]> {
  return checkAll(client).catch(emptyIfFailed);
}

async function checkAll(client: NodeClient): Promise<readonly Finding[]> {
  const nodes = await client.get("/v1/nodes", v.array(nodeSchema));
  return [
    ...checkOnline(nodes),
    ...checkNames(nodes),
    ...checkAddress(nodes),
    ...(await checkRooms(client).catch(emptyIfFailed)),
    ...checkVersions(nodes),
  ];
}

function checkOnline(nodes: Nodes): readonly Finding[] {
  const offline = nodes.filter(({ state }) => state !== "alive");
  const online = nodes.filter(({ state }) => state === "alive").length;
  if (offline.length === 0) return [fine("pis", `${online} online`)];
  return offline.map(({ name, age_s: ageS }) => {
    const fix = `check its power and network; if it is gone: watercooler pi remove ${name}`;
    return warning("pis", `${name} is offline, last seen ${ago(ageS)}`, fix);
  });
}

/** Nodes whose own name another one had first, as with cards written from one image. */
function checkNames(nodes: Nodes): readonly Finding[] {
  const shared = nodes.filter(
    ({ name, id, state }) => state === "alive" && isDistinctName(name, id),
  );
  return shared.map(({ name }) => {
    const fix = "set node.name in its configuration, or rename it on its dashboard";
    return warning("names", `${name} shares its host name with another Pi`, fix);
  });
}

/** Another machine that answers to the office's name, as a Pi has reported it. */
function checkAddress(nodes: Nodes): readonly Finding[] {
  const reports = nodes.flatMap(({ attention }) => attention);
  const says = reports.find(({ about }) => about === "address")?.detail;
  return says === undefined ? [] : [{ check: "address", state: "fail", says }];
}

/** Finds sensors of one room that differ so much that one of them must be wrong. */
async function checkRooms(client: NodeClient): Promise<readonly Finding[]> {
  const all = await client.get("/v1/readings", v.array(readingSchema));
  const rooms = await client.get("/v1/rooms", v.array(roomSchema));
  return rooms.flatMap(({ room, readings }) =>
    KIND_NAMES.flatMap((kind) => {
      const { jumpMax = Infinity } = KINDS[kind];
      const used = all
        .filter((one) => one.kind === kind && readings[kind]?.sensors.includes(one.sensor))
        .sort((left, right) => Number(left.value) - Number(right.value));
      const [low, high] = [used[0], used.at(-1)];
      if (low === undefined || high === undefined) return [];
      if (Number(high.value) - Number(low.value) <= jumpMax) return [];
      const values = [low, high].map((one) => `${one.sensor} ${quantity(one.value, one.unit)}`);
      const fix = `choose one: watercooler device choose DEVICE ${kind}`;
      return [warning("rooms", `sensors of ${room} differ in ${kind}: ${values.join(", ")}`, fix)];
    }),
  );
}

function checkVersions(nodes: Nodes): readonly Finding[] {
  const running = nodes.filter(({ state }) => state === "alive");
  const versions = groupBy(running, ({ version }) => version);
  if (versions.size < 2) return [];
  const lines = [...versions].map(
    ([version, pis]) => `${version} on ${pis.map(({ name }) => name).join(", ")}`,
  );
  return [warning("versions", lines.join("; "), "update the older ones")];
}
