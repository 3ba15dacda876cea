import { Option } from "commander";
import * as v from "valibot";
import * as steps from "#api/client/access";
import { linkUrl } from "#api/client/keys";
import { removeAdministrator, removeLink, replaceKey } from "#api/client/leaving";
import { EXIT, ExitError } from "#base/exit";
import { shortId } from "#base/id";
import { roomKey } from "#base/text/room-name";
import { visibleText } from "#base/text/visible-text";
import type { Link } from "#feature/writers";
import { linkSchema, logSchema } from "#office/access/schemas";
import type { ToldChange } from "#office/access/shared/deeds";
import { personKey } from "#office/network/shared/person-name";
import { roomSchema } from "#office/rooms/schemas";
import { selfSchema } from "#office/status/schemas";
import { lastingUrl } from "#office/status/shared/lasting-url";
import { withSentences } from "../../change-lines.ts";
import type { Cli } from "../../cli.ts";
import { localTime } from "../../format.ts";
import { apiAction, type CommandFile, lifetimeOf } from "../../options.ts";
import { qr } from "../../qr.ts";
import { roomTitles } from "../../room-names.ts";
import { shownKey } from "../../signing.ts";
import { type LeavingOptions, listText, lostText, removePerson } from "./leaving.ts";
import { newPassword } from "./new-password.ts";
import { confirmOutOfContact } from "./out-of-contact.ts";

export const OWN_PASSWORD = [
  "--password",
  "read a strong password from the terminal or a pipe (default: six random words)",
] as const;
const ROLES = ["administrator", "use", "view", "push"];

export const commands = {
  access(command, run) {
    const sub = apiAction(command);
    sub("list", "show the administrators and the links").action(run(list));
    sub("add", "add an administrator, or make a link", "Wall --role view --expires never")
      .argument("<name>", "the person, or what the link is for")
      .addOption(new Option("--role <role>", "what it allows").choices(ROLES).makeOptionMandatory())
      .option("--room <room>", "the link can change only this room")
      .option("--floor <floor>", "the link can change only this floor")
      .option("--expires <duration>", "when the link ends: 12h, 30d or never", "30d")
      .option(...OWN_PASSWORD)
      .action(run(add));
    sub("remove", "remove an administrator, or revoke a link", "Bea")
      .argument("<name>", "the name, or the id of a link")
      .option("--keep <names...>", "her links that go on working, or her Pis of an overused code")
      .option("--dry-run", "only show what would end, and which secrets to change")
      .action(run(remove));
    sub("password", "give an administrator a new password", "Bea")
      .argument("<name>", 'not the owner, who needs "recovery-key --owner"')
      .option(...OWN_PASSWORD)
      .action(run(password));
    sub("show", "show what somebody has set", "Bea")
      .argument("<name>", "the name, or the id of a link")
      .action(run(show));
    sub("log", "show who changed what through which Pi").action(run(log));
  },
} satisfies CommandFile;

async function list(cli: Cli): Promise<void> {
  const links = await cli.api.get("/v1/links", v.array(linkSchema));
  const { owner, administrators, visitors, recovery_key, setup_link } = await cli.api.access();
  const document = { owner, administrators, links, visitors, recovery_key, setup_link };
  const names = [`${owner?.name} (owner)`, ...administrators.map(({ name }) => name)];
  const first = setup_link ? `Become the owner: ${setup_link}` : "Open the link of the first Pi.";
  const titleOf = await roomTitles(cli);
  const table = cli.table(links, [
    { title: "LINK", cell: ({ name }) => name },
    { title: "ROLE", cell: ({ role }) => role },
    {
      title: "WHERE",
      cell: ({ room, floor }) => (room ? titleOf(room) : floor ? `floor ${floor}` : "everywhere"),
    },
    { title: "ENDS", cell: ({ ends, is_ended }) => (is_ended ? "ended" : endText(ends)) },
    { title: "BY", cell: ({ by }) => by },
    { title: "ID", cell: ({ key }) => shortId(key) },
  ]);
  const people = owner ? `Administrators: ${names.join(", ")}` : `There is no owner yet. ${first}`;
  cli.report(document, `${people}\n\n${links.length > 0 ? table : "There are no links.\n"}`);
}

interface AddOptions {
  readonly role: Link["role"] | "administrator";
  readonly room?: string;
  readonly floor?: string;
  readonly expires: string;
  readonly password?: true;
}

async function add(cli: Cli, name: string, options: AddOptions): Promise<void> {
  const { role, room, floor, expires } = options;
  if (role !== "administrator") {
    const lastsMs = expires === "never" ? null : lifetimeOf(expires);
    return addLink(cli, { name, role, room: room && (await roomOf(cli, room)), floor }, lastsMs);
  }
  if ((room ?? floor) !== undefined) {
    throw new ExitError(EXIT.usage, "an administrator may change all rooms: use --role use");
  }
  const session = await cli.api.session();
  const { has_owner } = await cli.api.access();
  const whose = options.password ? "own" : "proposed";
  const { key, proposed } = await newPassword(session.office, name, whose);
  const person = { name, key: key.id };
  // A Pi could hide the owner, so this change must lose against any other.
  if (!has_owner) await steps.change(session, [{ key: "owner", value: person, builtOn: 0 }]);
  const text = has_owner
    ? `${name} is an administrator now.\n${listText(await steps.addAdministrator(session, person))}`
    : `${name} is the owner now.\n`;
  cli.report({ ...person, password: proposed }, text + passwordText(name, proposed));
}

async function addLink(
  cli: Cli,
  link: Omit<Link, "endsMs">,
  lastsMs: number | null,
): Promise<void> {
  const session = await cli.api.session();
  const endsMs = lastsMs && (await steps.endAfter(session, lastsMs));
  const key = await steps.makeLink(session, { ...link, endsMs });
  const { office_url } = await cli.api.get("/v1/node", selfSchema);
  const url = linkUrl(lastingUrl(cli.api.base, office_url), key);
  const { name, role } = link;
  const ends = endsMs === null ? null : new Date(endsMs).toISOString();
  cli.report(
    { name, role, ends, key: key.id, link: url, secret: key.secret },
    `Link for ${name} (role: ${role}, ends: ${endText(ends)}). Pass it on like a password:\n` +
      `${url}\n\n${qr(url)}\n\nScripts send this header: Authorization: Bearer ${key.secret}\n`,
  );
}

async function remove(cli: Cli, text: string, options: LeavingOptions): Promise<void> {
  const session = await cli.api.session();
  const { kind, name, key } = await find(cli, text);
  if (kind !== "link") {
    return removePerson(cli, { name, key }, options, async (leaver) => ({
      left: await removeAdministrator(session, leaver, leaver.keep),
    }));
  }
  if (options.keep || options.dryRun) {
    throw new ExitError(EXIT.usage, `"${name}" is a link: leave out --keep and --dry-run`);
  }

  await confirmOutOfContact(cli);
  const lost = await removeLink(session, key);
  cli.report(
    { name, key, lost },
    `The link "${name}" is revoked. All that was set with it stays.\n${lostText(lost)}`,
  );
}

async function password(cli: Cli, text: string, options: { password?: true }): Promise<void> {
  const session = await cli.api.session();
  const { name, key: old } = await find(cli, text);
  await confirmOutOfContact(cli);

  const whose = options.password ? "own" : "proposed";
  const { key, proposed } = await newPassword(session.office, name, whose);
  const others = await replaceKey(session, old, key);
  const done = `The former password of ${name} no longer works.\n${listText(others)}`;
  cli.report({ name, key: key.id, password: proposed }, done + passwordText(name, proposed));
}

async function show(cli: Cli, text: string): Promise<void> {
  const session = await cli.api.session();
  const { owner } = await cli.api.access();
  const isOwner = owner !== null && personKey(owner.name) === personKey(text);
  const { name, key } = isOwner ? owner : await find(cli, text);
  const changes = await steps.changesBy(session, key);
  const document = changes.map(({ key, deleted, value }) => ({ key, deleted, value }));
  const lines = await changeLines(cli, name, changes);
  cli.report(document, lines || `Nothing that ${name} has set is in force.\n`);
}

async function log(cli: Cli): Promise<void> {
  const rows = await cli.api.get("/v1/log", v.array(logSchema));
  const told = await withSentences(cli, rows);
  const lines = told.reverse().map(({ time, sentence, pi_name, is_verified, is_lost }) => {
    const lost = is_lost ? "; not applied" : "";
    const doubt = is_verified ? "" : "; not verified: only this Pi says so";
    return `${localTime(time)}  ${sentence} (through ${pi_name}${lost}${doubt})\n`;
  });
  cli.report(rows, lines.join("") || "Nobody has changed anything yet.\n");
}

/** The one administrator or link with a name or an id. The owner can't be removed or changed. */
async function find(cli: Cli, text: string) {
  const links = await cli.api.get("/v1/links", v.array(linkSchema));
  const { owner, administrators } = await cli.api.access();
  // After an interrupted new password she is listed twice, and either key stands for her.
  const people = new Map(administrators.map((one) => [personKey(one.name), one]));
  const found = [
    ...[...people.values()].map((one) => ({ ...one, kind: "administrator" })),
    ...links.map((one) => ({ ...one, kind: "link" })),
  ].filter(
    ({ name, key }) => personKey(name) === personKey(text) || [key, shortId(key)].includes(text),
  );
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  const ids = found.map(({ kind, key }) => `${shortId(key)} (${kind})`).join(", ");
  if (only !== undefined) throw new ExitError(EXIT.usage, `several have this name: use ${ids}`);
  const message =
    personKey(owner?.name ?? "") === personKey(text)
      ? `${text} is the owner: use "watercooler recovery-key --owner NAME"`
      : `nobody is called "${text}": see "watercooler access list"`;
  throw new ExitError(EXIT.failed, message);
}

async function roomOf(cli: Cli, text: string): Promise<string> {
  const rooms = await cli.api.get("/v1/rooms", v.array(roomSchema));
  const found = rooms.find(({ room, name }) => [room, roomKey(name)].includes(roomKey(text)));
  if (found !== undefined) return shownKey(cli, text, found.room);
  throw new ExitError(EXIT.failed, `no room is called "${text}": see "watercooler rooms"`);
}

function endText(ends: string | null): string {
  return ends === null ? "never" : localTime(ends);
}

/** Empty if the person chose her own password. */
export function passwordText(name: string, proposed: string | null): string {
  return proposed === null
    ? ""
    : `The password of ${name} is shown only once:\n\n    ${proposed}\n\n`;
}

/** A sentence for each change, with its key. */
async function changeLines(cli: Cli, who: string, changes: readonly ToldChange[]): Promise<string> {
  const author = { kind: "administrator", who, is_verified: true } as const;
  const all = changes.map((one) => ({ ...one, ...author }));
  const told = await withSentences(cli, all);
  return told.map(({ sentence, key }) => `  ${visibleText(sentence)}  (${key})\n`).join("");
}
