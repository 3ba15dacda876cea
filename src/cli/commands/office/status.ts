import * as v from "valibot";
import { shortId } from "#base/id";
import { type IntegrationDocument, integrationSchema } from "#integrations/schemas";
import { alertSchema } from "#office/alerts/schemas";
import {
  type MeshDocument,
  meshSchema,
  type NodeDocument,
  nodeSchema,
} from "#office/nodes/schemas";
import { isDistinctName } from "#office/nodes/shared/distinct-name";
import { type SelfDocument, selfSchema } from "#office/status/schemas";
import { type MemberDocument, memberSchema } from "#trust/members/schemas";
import type { Cli } from "../../cli.ts";
import { emptyIfFailed } from "../../client.ts";
import { ago, bytes, quantity, section } from "../../format.ts";
import { apiCommand, type CommandFile } from "../../options.ts";
import { missingChores, problemList } from "../../problem-line.ts";
import { roomNames } from "../../room-names.ts";
import { type Cell, inTone, terminalOf } from "../../table.ts";

export const commands = {
  status(command, run) {
    apiCommand(command, { example: "watercooler status --node 10.0.0.7:8080" })
      .option("--verbose", "also show connections, versions and addresses")
      .action(run(status));
  },
} satisfies CommandFile;

/** Prints what a person needs to know about all nodes. */
async function status(cli: Cli, { verbose }: { readonly verbose?: true }): Promise<void> {
  if (cli.json) {
    const paths = ["/v1/node", "/v1/mesh", "/v1/nodes", "/v1/health", "/v1/alerts"];
    const answers = await Promise.all(paths.map((path) => cli.api.raw(path)));
    const [node, mesh, nodes, health, alerts] = answers;
    return cli.printJson({ node, mesh, nodes, health, alerts });
  }
  const [self, mesh, nodes, problems, integrations, members, access] = await Promise.all([
    cli.api.get("/v1/node", selfSchema),
    cli.api.get("/v1/mesh", meshSchema),
    cli.api.get("/v1/nodes", v.array(nodeSchema)),
    cli.api.get("/v1/alerts", v.array(alertSchema)),
    cli.api.get("/v1/integrations", v.array(integrationSchema)).catch(emptyIfFailed),
    cli.api.get("/v1/members", v.array(memberSchema)).catch(emptyIfFailed),
    cli.api.access().catch(() => undefined),
  ]);
  const titleOf = await roomNames(cli);
  const titled = <T extends { readonly room: string }>(one: T) => ({
    ...one,
    room: titleOf(one.room),
  });
  const hint = missingChores(access);
  const local = access?.you.kind === "root" ? { id: self.id, respell: cli.hints.local } : undefined;
  const failures = problems.filter(({ severity }) => severity !== "info").map(titled);
  const others = problems.filter(({ severity }) => severity === "info").map(titled);
  const parts = [
    headline(titled(self), nodes) + integrations.map(integrationLine).join(""),
    listUnder("Needs attention:", problemList(failures, self.temperature_unit, local), cli),
    listUnder("For your information:", problemList(others, self.temperature_unit, local), cli),
    nodeTable(self, nodes.map(titled), cli, verbose ? NODE_DETAILS : []) + unseenMembers(members),
    verbose && mesh.connections.length > 0 ? connectionTable(mesh, nodes, cli) : "",
    verbose ? technicalities(self, mesh) : "",
    hint === undefined ? "" : `${hint}\n`,
    access?.setup_link ? (await import("../../qr.ts")).setupText(access.setup_link) : "",
  ];
  cli.stdout(parts.filter((part) => part !== "").join("\n"));
}

function listUnder(title: string, problems: readonly Cell[], cli: Cli): string {
  const lines = problems.map((line) =>
    typeof line === "string" ? line : inTone(line, terminalOf(cli)),
  );
  return section(title, lines);
}

/** Members that the table can't name. */
function unseenMembers(members: readonly MemberDocument[]): string {
  const unseen = members.flatMap(({ id, name }) => (name === null ? shortId(id) : []));
  if (unseen.length === 0) return "";
  return (
    `These Pis have joined but have never been online: ${unseen.join(", ")}. If you don't ` +
    'recognise them, remove them with "watercooler pi remove".\n'
  );
}

function headline(self: SelfDocument, nodes: readonly NodeDocument[]): string {
  const online = nodes.filter(({ state }) => state === "online").length;
  const pis = nodes.length === 1 ? "1 Pi" : `${online} of ${nodes.length} Pis`;
  const lines = [`${self.name} in ${self.room}`, `${pis} online`];
  const [page] = nodes.find(({ id }) => id === self.id)?.api ?? [];
  if (self.office_url !== null)
    lines.push(`Dashboard: ${self.office_url} (served by any Pi that is online)`);
  if (page !== undefined)
    lines.push(`${self.office_url === null ? "Dashboard" : "This Pi"}: ${page}`);
  const unnamed = nodes.filter(({ name, id }) => isDistinctName(name, id)).map(({ name }) => name);
  if (unnamed.length > 0) {
    lines.push(
      `These Pis don't have a unique name: ${unnamed.join(", ")}. You can rename them on the ` +
        "dashboard.",
    );
  }
  return lines.map((line) => `${line}\n`).join("");
}

function technicalities({ version }: SelfDocument, { digest }: MeshDocument): string {
  const sync = `Sync check: ${digest.slice(0, 8)} (the same on all Pis that are in sync)`;
  return `Watercooler ${version}\n${sync}\n`;
}

function integrationLine({ system, name, detail }: IntegrationDocument): string {
  return `${system} ${name}: ${detail}\n`;
}

/** States in the order of the table, with their texts. */
const STATES: Readonly<Record<string, Cell>> = {
  self: { text: "this Pi", tone: "good" },
  online: { text: "online", tone: "good" },
  offline: { text: "offline", tone: "bad" },
  stopped: { text: "stopped", tone: "bad" },
};
const ORDER = Object.keys(STATES);

/** The columns that `--verbose` adds. */
const NODE_DETAILS = [
  {
    title: "CONNECTIONS",
    cell: (one: NodeDocument) => String(one.connections?.length ?? "-"),
    dropRank: 3,
  },
  { title: "VERSION", cell: (one: NodeDocument) => one.version, dropRank: 4 },
  { title: "ADDRESS", cell: (one: NodeDocument) => one.addresses[0] ?? "-", dropRank: 2 },
];

function nodeTable(
  self: SelfDocument,
  nodes: readonly NodeDocument[],
  cli: Cli,
  details: typeof NODE_DETAILS,
): string {
  const stateOf = ({ id, state }: NodeDocument) => (id === self.id ? "self" : state);
  const rankOf = (one: NodeDocument) => ORDER.indexOf(stateOf(one));
  const sorted = [...nodes].sort(
    (left, right) => rankOf(left) - rankOf(right) || left.name.localeCompare(right.name),
  );
  return cli.table(sorted, [
    { title: "PI", cell: (one) => one.name },
    { title: "ROOM", cell: (one) => one.room, dropRank: 1 },
    { title: "STATE", cell: (one) => STATES[stateOf(one)] ?? one.state },
    { title: "LAST SEEN", cell: (one) => (one.state === "online" ? "-" : ago(one.age_s)) },
    ...details,
  ]);
}

function connectionTable(mesh: MeshDocument, nodes: readonly NodeDocument[], cli: Cli): string {
  const names = new Map(nodes.map(({ id, name }) => [id, name]));
  return cli.table(mesh.connections, [
    { title: "CONNECTED TO", cell: ({ id }) => names.get(id) ?? shortId(id) },
    { title: "CONNECTION", cell: ({ id }) => connectionKind(mesh, id), dropRank: 3 },
    { title: "RTT", cell: (one) => (one.rtt_ms === null ? "-" : quantity(one.rtt_ms, "ms")) },
    { title: "RECEIVED", cell: (one) => bytes(one.bytes_in), dropRank: 1 },
    { title: "SENT", cell: (one) => bytes(one.bytes_out), dropRank: 1 },
    { title: "ADDRESS", cell: (one) => one.address, dropRank: 2 },
  ]);
}

/** Direct connections carry the entries themselves, backup connections only notices (Plumtree). */
function connectionKind({ active, broadcast }: MeshDocument, id: string): string {
  if (!active.includes(id)) return "spare";
  return broadcast.eager.includes(id) ? "direct" : "backup";
}
