import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { MeshDocument, NodeDocument } from "#office/nodes/schemas";
import { JOIN_FILE } from "#trust/joining/enter-office";
import type { NewJoinCodeDocument } from "#trust/members/schemas";
import { run } from "../support/cli-harness.ts";
import { NodeProcess } from "../support/node-process.ts";
import { until } from "../support/until.ts";

/** The name, the port, the peers' ports, and more keys for the section `mesh`. */
export type Joining = [
  name: string,
  meshPort: number,
  peerPorts?: readonly number[],
  mesh?: object,
];

/** A node that has to join a mesh by itself. */
export function joiningNode(
  folder: string,
  ...[name, meshPort, peerPorts = [], mesh = {}]: Joining
): NodeProcess {
  const data = join(folder, name);
  const whole = {
    listen: `127.0.0.1:${meshPort}`,
    peers: peerPorts.map((port) => `127.0.0.1:${port}`),
    discovery: "off",
    ...mesh,
  };
  return new NodeProcess({ name, data, meshPort, peerPorts, sensors: [], more: { mesh: whole } });
}

export const up = (node: NodeProcess) => node.up();

export const newJoinCode = (node: NodeProcess, body: object = {}) =>
  node.send<NewJoinCodeDocument>("POST", "/v1/join-codes", body);

/** Puts a text where an installer puts the join code. Returns the path. */
export function putOnCard({ plan: { data } }: NodeProcess, text: string): string {
  mkdirSync(data, { recursive: true });
  writeFileSync(join(data, JOIN_FILE), text);
  return join(data, JOIN_FILE);
}

/** Runs `watercooler join` for a stopped node. */
export function joinWith(
  node: NodeProcess,
  code: string,
  port: number,
  ...words: readonly string[]
) {
  const config = `${node.plan.data}.yaml`;
  return run(["join", code, `127.0.0.1:${port}`, "--config", config, ...words]);
}

const names = async (node: NodeProcess) =>
  (await node.get<NodeDocument[]>("/v1/nodes"))?.map(({ name }) => name).join() ?? "";

/** Waits until all nodes have the same data and know exactly these nodes. */
export async function agree(nodes: readonly NodeProcess[], known: string): Promise<void> {
  const holds = async () => {
    const meshes = await Promise.all(nodes.map((node) => node.get<MeshDocument>("/v1/mesh")));
    const lists = await Promise.all(nodes.map(names));
    const same = meshes.every((one) => one !== undefined && one.digest === meshes[0]?.digest);
    return same && lists.every((list) => list === known);
  };
  await until(`${known} everywhere`, holds);
}
