import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import * as v from "valibot";
import { endAfter } from "#api/client/access";
import { EXIT, ExitError } from "#base/exit";
import type { NodeId } from "#base/id";
import { shortId } from "#base/id";
import { visibleText } from "#base/text/visible-text";
import { instant } from "#feature/fields";
import { DEEDS } from "#office/access/shared/deeds";
import { deviceSchema } from "#office/devices/schemas";
import { nodeSchema } from "#office/nodes/schemas";
import { distinctName } from "#office/nodes/shared/distinct-name";
import { selfSchema } from "#office/status/schemas";
import {
  codeRevocation,
  dependantsOf,
  lastHistoryChange,
  newJoinCode,
  packageLine,
  type Revocation,
  releaseLine,
  removal,
  removeLeftOut,
  stolenAmong,
} from "#trust/members/changes";
import { SECRET_BYTES } from "#trust/members/join-code";
import {
  type InstallerDocument,
  installerSchema,
  joinCodeSchema,
  type MemberDocument,
  memberSchema,
  signedEntrySchema,
  USES_MAX,
} from "#trust/members/schemas";
import { withSentences } from "../../change-lines.ts";
import type { Cli } from "../../cli.ts";
import { isThisMachine } from "../../connect.ts";
import { localTime } from "../../format.ts";
import { apiAction, type CommandFile, lifetimeOf, wholeNumber } from "../../options.ts";
import { hasKeyboard, readLine } from "../../prompt.ts";
import { roomNames, roomTitles } from "../../room-names.ts";
import { showChanges } from "../../signing.ts";
import { defineUpdateActions } from "./update.ts";

const KEEP_HELP =
  "of the Pis that joined with its code or through it, only these stay: names or ids with " +
  'commas, or "none" (default: all, but none if a code was used too often)';

interface KeepOption {
  readonly keep?: string;
}

export const commands = {
  pi(command, run) {
    const action = apiAction(command);
    action("list", "show all Pis, or the join codes", "--codes")
      .option("--codes", "show the join codes")
      .action(run(list));
    action("add", "print a join code and the line for new Pis", "--uses 20 --expires 7d")
      .option("--uses <n>", "how many Pis may use the code", wholeNumber(1, USES_MAX), 1)
      .option("--expires <duration>", "how long the code is valid", "24h")
      .action(run(add));
    action("remove", "remove a Pi for good, or revoke a join code", "old-pi")
      .argument("<pi>", 'its name or id; with --code, the id from "watercooler pi list --codes"')
      .option("--code", "revoke a join code")
      .option("--keep <pis>", KEEP_HELP)
      .action(run(remove));
    action("replace", "give a new Pi the place of an old one, and remove that", "lab-pi new-pi")
      .argument("<old>", "the name or id of the old Pi")
      .argument("[new]", "the name or id of the new Pi (default: the Pi that you ask)")
      .option("--keep <pis>", KEEP_HELP)
      .action(run(replace));
    defineUpdateActions(command, run);
  },
} satisfies CommandFile;

const membersOf = (cli: Cli) => cli.api.get("/v1/members", v.array(memberSchema));
const codesOf = (cli: Cli) => cli.api.get("/v1/join-codes", v.array(joinCodeSchema));

/** Each Pi as a row for people. */
async function rowsOf(cli: Cli, members: readonly MemberDocument[]) {
  const nodes = await cli.api.get("/v1/nodes", v.array(nodeSchema));
  return members.map(({ id, name, room }) => {
    const state = nodes.find((node) => node.id === id)?.state ?? "never seen";
    return { id, name, room, state: state === "alive" ? "online" : state };
  });
}

async function list(cli: Cli, options: { readonly codes?: true }): Promise<void> {
  if (options.codes) return listCodes(cli);
  const rows = await rowsOf(cli, await membersOf(cli));
  rows.sort((left, right) => (left.name ?? "").localeCompare(right.name ?? ""));
  const titleOf = await roomTitles(cli);
  const table = cli.table(rows, [
    { title: "PI", cell: ({ name }) => name ?? "-" },
    { title: "ROOM", cell: ({ room }) => (room === null ? "-" : titleOf(room)) },
    { title: "STATE", cell: ({ state }) => state },
    { title: "ID", cell: ({ id }) => shortId(id) },
  ]);
  cli.report(rows, table);
}

async function listCodes(cli: Cli): Promise<void> {
  const codes = await codesOf(cli);
  const table = cli.table(codes, [
    { title: "ID", cell: ({ key }) => shortId(key) },
    { title: "USED", cell: ({ used, uses }) => `${used} of ${uses}` },
    { title: "STATE", cell: ({ state }) => state },
    { title: "ENDS", cell: ({ ends }) => localTime(ends) },
    { title: "MADE BY", cell: ({ by }) => by },
  ]);
  cli.report(
    codes,
    codes.length > 0 ? table : 'There are no join codes. "watercooler pi add" makes one.\n',
  );
}

interface AddOptions {
  readonly uses: number;
  readonly expires: string;
  readonly node?: string;
}

async function add(cli: Cli, { uses, expires, node }: AddOptions): Promise<void> {
  const durationMs = lifetimeOf(expires);
  const session = await cli.api.session();
  const { office } = session;
  // A saved login may name the office, and then any Pi can answer.
  const isChosen = node !== undefined || isThisMachine(cli.api.base);
  const installer = isChosen ? await cli.api.get("/v1/installer", installerSchema) : undefined;

  const endsMs = await endAfter(session, durationMs);
  const { code, key, change } = newJoinCode({ office, uses, endsMs }, randomBytes(SECRET_BYTES));
  await cli.api.change([change]);

  const ends = instant(endsMs);
  const { line, advice } = installation(installer, code);
  const here = cli.hints.isPackage ? "" : ownComputerText(cli, code);
  cli.report(
    { code, key, uses, ends, line },
    `This code lets ${uses === 1 ? "one Pi" : `${uses} Pis`} join until ${localTime(ends)}.\n\n` +
      here +
      (line === null ? "" : `Run this on the new Pi:\n\n    ${line}\n\n`) +
      `${advice}\n\n` +
      `If Watercooler is installed on the new Pi already:\n\n    sudo watercooler join ${code}\n`,
  );
}

/** Says how to start one more node on this computer, in a folder that does not exist yet. */
function ownComputerText({ homedir }: Cli, code: string): string {
  let number = 2;
  while (existsSync(`${homedir}/node${number}`)) number += 1;

  const line = `watercooler up --data ~/node${number} --join ${code}`;
  return `For another node on this computer:\n\n    ${line}\n\n`;
}

/** The line for a new Pi, and whom it trusts. `installer` is undefined if no Pi was chosen. */
function installation(installer: InstallerDocument | undefined, code: string) {
  if (installer === undefined) {
    const advice =
      "For a line that also installs Watercooler, choose a Pi that you trust: run this command " +
      "there, or add --node with its own address.";
    return { line: null, advice };
  }

  const line = releaseLine(installer, code) ?? packageLine(installer, code);
  if (line === undefined) {
    const advice =
      "This Pi has no package file to pass on. Ask another one with --node, or install " +
      "Watercooler as on the first Pi (docs/getting-started.md, step 3).";
    return { line: null, advice };
  }

  const source = installer.release ?? `The Pi at ${installer.file?.origin}`;
  return { line, advice: `${source} gets root rights on the new Pi. Go on only if you trust it.` };
}

async function remove(
  cli: Cli,
  wanted: string,
  options: KeepOption & { readonly code?: true },
): Promise<void> {
  const members = await membersOf(cli);
  if (!options.code) {
    const pi = stolenAmong(matching(members, wanted)) ?? (await find(cli, members, wanted));
    return removePi(cli, members, pi, options);
  }

  const { key } =
    (await codesOf(cli)).find(({ key }) => [key, shortId(key)].includes(wanted)) ?? {};
  if (key === undefined) {
    throw new ExitError(EXIT.failed, `no join code "${wanted}": see "watercooler pi list --codes"`);
  }

  const signer = (await cli.api.session()).key.id;
  const keep = await idsToKeep(cli, members, key, options);
  const planned = codeRevocation(members, key, { signer, keep });
  cli.stderr(`Revoking the join code ${key}\n`);
  await carryOut(cli, planned);
  cli.report(
    { key, state: "revoked", ...outcomeOf(planned) },
    ["Revoked the join code.", ...outcomeLines(planned), ""].join("\n"),
  );
}

/** Shows which Pis go and which stay, and then signs that. */
async function carryOut(cli: Cli, { changes, staying, leftOut }: Revocation): Promise<void> {
  cli.stderr(listed("Also removing", leftOut) + listed("Keeping", staying));
  await cli.api.change(changes);

  const remaining = await removeLeftOut(leftOut, (part) => cli.api.change(part));
  const warning =
    "These could not be removed, and the Pis that they admitted stay. " +
    "Revoke all other join codes, or they can come back:";
  cli.stderr(listed(warning, remaining));
}

/** The ids of the Pis that the person names, by the option or when asked. Undefined: no answer. */
async function idsToKeep(
  cli: Cli,
  members: readonly MemberDocument[],
  subject: string,
  { keep }: KeepOption,
): Promise<string[] | undefined> {
  const { pis, isSuspect } = dependantsOf(members, subject);
  let answer = keep;
  if (isSuspect) cli.stderr("A join code was used too often. Only the Pis that you name stay.\n");
  if (answer === undefined && pis.length > 0 && hasKeyboard()) {
    cli.stderr(listed("These Pis joined with that code or through that Pi:", pis));
    const question = `Which stay? Names or ids with commas (Enter: ${isSuspect ? "none" : "all"})`;
    answer = (await readLine(question, "shown")).trim() || undefined;
  }
  if (answer === undefined) return undefined;

  const names = answer === "none" ? [] : answer.split(/[\s,]+/).filter((name) => name !== "");
  // All members are searched, so that a thief's key can't stand in for a Pi of the same name.
  return Promise.all(names.map(async (name) => (await find(cli, members, name)).id));
}

/** With whole ids: a thief can choose a key's name, and the end of its id. */
function listed(title: string, pis: readonly MemberDocument[]): string {
  const lines = pis.map(({ id, name }) => `  ${visibleText(name ?? "-")}  ${id}\n`);
  return pis.length === 0 ? "" : `${title}\n${lines.join("")}`;
}

function outcomeOf({ staying, leaving }: Revocation) {
  const brief = (pis: readonly MemberDocument[]) => pis.map(({ id, name }) => ({ id, name }));
  return { staying: brief(staying), leaving: brief(leaving) };
}

function outcomeLines({ staying, leaving }: Revocation): string[] {
  const names = (pis: readonly MemberDocument[]) =>
    [...new Set(pis.map(({ name }) => name))].sort().join(", ");
  return [
    staying.length > 0 && `These Pis stay; remove those that you don't know: ${names(staying)}`,
    leaving.length > 0 && `These Pis have lost their access: ${names(leaving)}`,
    leaving.length > 0 && 'If one is yours, let it join again: "watercooler pi add".',
  ].filter((line) => line !== false);
}

async function replace(
  cli: Cli,
  oldName: string,
  newName: string | undefined,
  options: KeepOption,
): Promise<void> {
  const members = await membersOf(cli);
  const wanted = newName ?? (await cli.api.get("/v1/node", selfSchema)).id;
  const successor = await find(cli, members, wanted);
  const others = members.filter((one) => one !== successor);
  const old = await find(cli, others, oldName);
  const [row] = await rowsOf(cli, [old]);
  if (row?.state === "online") {
    throw new ExitError(EXIT.failed, `${old.name} is still running: stop it first`);
  }
  await removePi(cli, members, old, options, successor);
}

/** The sentences of the visitors' changes with these keys. Phones are only counted. */
async function visitorsChanges(cli: Cli, keys: readonly string[]): Promise<string[]> {
  if (keys.length === 0) return [];

  const schema = v.array(v.object({ key: v.string(), value: v.optional(v.unknown()) }));
  const all = await cli.api.get("/v1/changes/of-visitors", schema);
  const author = { kind: "visitor", who: null, is_verified: false } as const;
  const changes = all
    .filter(({ key }) => keys.includes(key) && Object.hasOwn(DEEDS, key.split("/")[0] ?? ""))
    .map((one) => ({ ...one, ...author, deleted: one.value === undefined }));
  const lines = (await withSentences(cli, changes)).map(({ sentence }) => sentence);

  const phones = keys.filter((key) => key.startsWith("phone/")).length;
  return phones === 0 ? lines : [...lines, `Phones that were registered or removed: ${phones}`];
}

async function removePi(
  cli: Cli,
  members: readonly MemberDocument[],
  { id, name, room, code }: MemberDocument,
  options: KeepOption,
  successor?: MemberDocument,
): Promise<void> {
  const { office, key } = await cli.api.session();
  const keep = await idsToKeep(cli, members, id, options);
  const planned = removal(members, id, { signer: key.id, keep, successor: successor?.id });
  const { changes, vouchedFor, revokesCode } = planned;
  const entries = await cli.api.get(`/v1/members/${id}/history`, v.array(signedEntrySchema));

  // These are only for the report. A hacked Pi has a say in them, so they must not stop this.
  const roomName = await roomNames(cli).catch(() => (one: string) => one);
  const devices = await cli.api.get("/v1/devices", v.array(deviceSchema)).catch(() => []);
  const moved = devices.filter(({ pi }) => pi === id).map((one) => `"${one.name}"`);
  const claimed = await visitorsChanges(cli, vouchedFor).catch(() => []);

  const handedOver = changes.filter((one) => /^(?:pi|device|successor)\//.test(one.key));
  showChanges(cli, handedOver);
  cli.stderr(`Removing ${id}\n`);
  if (code !== null) cli.stderr(`Revoking the join code ${code}\n`);
  await carryOut(cli, {
    ...planned,
    changes: [lastHistoryChange(office, id, entries), ...changes],
  });

  const removed = `${successor ? "the old " : ""}${name ?? shortId(id)}`;
  const lines = [
    successor !== undefined &&
      `${successor.name ?? "The new Pi"} is now "${name}" in "${roomName(room ?? "")}".`,
    successor !== undefined &&
      moved.length > 0 &&
      `These devices have moved to it, with their offsets: ${moved.join(", ")}`,
    `Removed ${removed} for good. Its history and what people set through it stay.`,
    "If it was stolen, change the passwords on its card: " +
      "Wi-Fi, the Pis' login, integrations and devices.",
    revokesCode && "Its join code is revoked.",
    ...outcomeLines(planned),
    claimed.length > 0 && "It had vouched for these changes of visitors, which stay:",
    ...claimed.map((line) => `  ${line}`),
  ];
  cli.report(
    { id, name, ...outcomeOf(planned), vouched_for: vouchedFor, code_revoked: revokesCode },
    lines.flatMap((line) => (line === false ? [] : `${line}\n`)).join(""),
  );
}

/** The Pi with this name or id. A dead Pi and its successor often have the same name. */
async function find(
  cli: Cli,
  members: readonly MemberDocument[],
  wanted: string,
): Promise<MemberDocument> {
  const found = matching(members, wanted);
  const [only, ...more] = found;
  if (only !== undefined && more.length === 0) return only;
  if (only === undefined) {
    throw new ExitError(EXIT.failed, `no Pi "${wanted}": see "watercooler pi list"`);
  }
  const all = (await rowsOf(cli, found)).map(({ id, state }) => `${id} (${state})`);
  throw new ExitError(EXIT.failed, `several Pis are called "${wanted}": use ${all.join(" or ")}`);
}

function matching(members: readonly MemberDocument[], wanted: string): MemberDocument[] {
  return members.filter(({ id, name }) =>
    [id, shortId(id), name, distinctName(name ?? "", id as NodeId)].includes(wanted),
  );
}
