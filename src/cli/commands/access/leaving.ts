import * as v from "valibot";
import {
  type Leaver,
  type Leaving,
  type Left,
  type MadeLink,
  previewLeaving,
} from "#api/client/leaving";
import { EXIT, ExitError } from "#base/exit";
import { shortId } from "#base/id";
import { visibleText } from "#base/text/visible-text";
import type { Person } from "#feature/writers";
import { deviceSchema } from "#office/devices/schemas";
import { personKey } from "#office/network/shared/person-name";
import type { Cli } from "../../cli.ts";
import { roomNames } from "../../room-names.ts";
import { confirm, warnOutOfContact } from "./out-of-contact.ts";

export interface LeavingOptions {
  readonly keep?: readonly string[];
  readonly dryRun?: true;
}

interface Removal {
  readonly left: Left;
  /** The new owner, if the owner has left. The removed person is then `former` in the JSON. */
  readonly successor?: { readonly document: object; readonly text: string };
}

/** Shows what ends with a person, asks if there is a terminal, and removes her. */
export async function removePerson(
  cli: Cli,
  { name, key }: { readonly name: string; readonly key: string },
  options: LeavingOptions,
  remove: (leaver: Leaver) => Promise<Removal>,
): Promise<void> {
  const session = await cli.api.session();
  const leaving = await previewLeaving(session, key);
  const keep = (options.keep ?? []).map((text) => idOf(leaving, text));

  const keptLinks = leaving.links.filter((one) => keep.includes(one.key));
  const endedLinks = leaving.links.filter((one) => !keptLinks.includes(one));
  const pis = leaving.pis.map(({ id, name, isSuspect }) => ({
    id,
    name,
    stays: !isSuspect || keep.includes(id),
  }));
  const piNames = (all: typeof pis) => all.map((one) => `${one.name} (${shortId(one.id)})`);
  const preview =
    `What ${name} has set stays. All join codes of ${name} end.\n` +
    section("These links stop, unless you name them with --keep:", endedLinks.map(linkText)) +
    section("These links stay, in your name:", keptLinks.map(linkText)) +
    section(
      `${name} added these Pis. They stay, so remove those that you don't know:`,
      piNames(pis.filter(({ stays }) => stays)),
    ) +
    section(
      "These Pis share an overused code. They leave, unless you name them with --keep:",
      piNames(pis.filter(({ stays }) => !stays)),
    );
  const secrets =
    section(`Change these secrets, which ${name} may know:`, await secretNames(cli, leaving)) +
    `If ${name} can log in to a Pi with ssh, end that too.\n`;
  const facts = { name, key, pis, secrets: leaving.secrets };

  await warnOutOfContact(cli);
  if (options.dryRun) {
    const links = linksDocument({ endedLinks, keptLinks });
    return cli.report({ ...facts, ...links, is_removed: false }, preview + secrets);
  }

  if (!cli.json) cli.stdout(preview);
  await confirm(cli, `Remove ${name}?`);
  const { left, successor } = await remove({ ...leaving, keep });

  const { administrators, endedCodes, lost } = left;
  const late = left.endedLinks.filter((one) => !endedLinks.some(({ key }) => key === one.key));
  const document = {
    ...facts,
    ...linksDocument(left),
    is_removed: true,
    ended_codes: endedCodes,
    lost,
    administrators,
  };
  cli.report(
    successor ? { ...successor.document, former: document } : document,
    (successor?.text ?? "") +
      `${name} is no longer an administrator.\n${listText(administrators)}` +
      section("These links were made or changed meanwhile, and have stopped:", late.map(linkText)) +
      lostText(lost) +
      secrets,
  );
}

/** Empty if no value was lost. */
export function lostText(keys: readonly string[]): string {
  return section("This Pi had no room for these changes, so set them again:", keys);
}

/** The list that was just signed. */
export function listText(others: readonly Person[]): string {
  return `Administrators: ${["the owner", ...others.map(({ name }) => name)].join(", ")}\n`;
}

/** The key of the one link or Pi of hers that has a name or an id. */
function idOf({ links, pis }: Leaving, text: string): string {
  const found = [...links.map(({ name, key }) => ({ name, id: key })), ...pis].filter(
    ({ name, id }) => personKey(name) === personKey(text) || [id, shortId(id)].includes(text),
  );
  const [only] = found;
  if (only !== undefined && found.length === 1) return only.id;

  const ids = found.map(({ id }) => shortId(id)).join(", ");
  const message = only
    ? `several are called "${text}": use one of ${ids}`
    : `this person has no link or Pi "${text}": see the list with --dry-run`;
  throw new ExitError(EXIT.usage, message);
}

async function secretNames(cli: Cli, { secrets }: Leaving): Promise<string[]> {
  if (secrets.length === 0) return [];
  const roomName = await roomNames(cli);
  const devices = await cli.api.get("/v1/devices", v.array(deviceSchema));

  return secrets.map((key) => {
    const [table, id = ""] = key.split("/");
    if (table === "setting") return `the setting ${id}`;
    if (table === "calendar") return `the address of the calendar of "${roomName(id)}"`;
    return `the password of "${devices.find((one) => one.id === id)?.name ?? id}"`;
  });
}

function linksDocument(links: Record<"endedLinks" | "keptLinks", readonly MadeLink[]>) {
  const documentOf = ({ key, name, role }: MadeLink) => ({ key, name, role });
  return {
    ended_links: links.endedLinks.map(documentOf),
    kept_links: links.keptLinks.map(documentOf),
  };
}

function linkText({ name, role, key }: MadeLink): string {
  return `${name} (${role}, ${shortId(key)})`;
}

/** Empty if there are no lines. */
function section(title: string, lines: readonly string[]): string {
  if (lines.length === 0) return "";
  return `${title}\n${lines.map((line) => `  ${visibleText(line)}\n`).join("")}`;
}
