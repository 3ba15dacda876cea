import * as v from "valibot";
import { EXIT, ExitError } from "../../../base/exit.ts";
import { isPrivateMac, parseMac } from "../../../base/mac.ts";
import { personKey } from "../../../base/text/person-name.ts";
import { phoneChange, renameChanges } from "../../../office/people/changes.ts";
import { type PersonDocument, personSchema } from "../../../office/people/schemas.ts";
import type { Cli } from "../../cli.ts";
import { ago, forShell, localTime } from "../../format.ts";
import { apiAction, apiCommand, type CommandFile } from "../../options.ts";

export const commands = {
  people(command, run) {
    apiCommand(command, { example: "watercooler people" }).action(run(who));
    const action = apiAction(command);
    action("add", "register a person's device", "Ana 3c:22:fb:01:02:03")
      .argument("<name>", "name of the person")
      .argument("<mac>", "MAC address of the device")
      .action(run(add));
    action("remove", "remove a registered device", "3c:22:fb:01:02:03")
      .argument("<mac>", "MAC address of the device")
      .action(run(remove));
    action("rename", "give a person another name", 'Ana "Ana Silva"')
      .arguments("<name> <new-name>")
      .action(run(rename));
  },
} satisfies CommandFile;

const peopleSchema = v.array(personSchema);

/** Prints who is in the office, and since when. */
async function who(cli: Cli): Promise<void> {
  if (cli.json) return cli.printJson(await cli.api.raw("/v1/people"));
  const people = await cli.api.get("/v1/people", peopleSchema);
  if (people.length === 0) {
    return cli.stdout("Nobody is registered yet. To register: watercooler people add NAME MAC\n");
  }
  const sorted = [...people].sort((left, right) => Number(right.in) - Number(left.in));
  const text = cli.table(sorted, [
    { title: "PERSON", cell: (one) => one.person },
    { title: "IN", cell: (one) => (one.in ? { text: "yes", tone: "good" } : "no") },
    { title: "SINCE", cell: (one) => (one.since === null ? "-" : localTime(one.since)) },
    { title: "ROOM", cell: (one) => one.room ?? "", dropRank: 3 },
    { title: "DEVICE", cell: (one) => latestDevice(one)?.mac ?? "-", dropRank: 1 },
    { title: "LAST SEEN", cell: lastSeen },
    { title: "NOTE", cell: notes, dropRank: 2 },
  ]);
  cli.stdout(text);
}

function latestDevice({ devices }: PersonDocument) {
  return [...devices].sort(
    (left, right) => (left.last_seen_s ?? Infinity) - (right.last_seen_s ?? Infinity),
  )[0];
}

function lastSeen(person: PersonDocument): string {
  const seenS = latestDevice(person)?.last_seen_s ?? undefined;
  return seenS === undefined ? "never" : ago(seenS);
}

function notes({ devices }: PersonDocument): string {
  const shared = devices.filter((device) => device.shared);
  return shared.map(({ mac }) => `${mac} does not count: several devices use it`).join("; ");
}

async function add(cli: Cli, name: string, mac: string): Promise<void> {
  const device = macOf(mac);
  await cli.api.change([phoneChange(device, name)]);
  const person = ownerOf(await cli.api.get("/v1/people", peopleSchema), device) ?? name;
  const note = isPrivateMac(device) ? PRIVATE_ADDRESS : "";
  cli.report({ person, mac: device }, `Registered ${device} for ${person}.\n${note}`);
}

const PRIVATE_ADDRESS =
  "This is a private address, which the device may change. Turn private addresses off for the\n" +
  "office's Wi-Fi in the device's settings, or register the device again after a change.\n";

async function rename(cli: Cli, person: string, name: string): Promise<void> {
  const people = await cli.api.get("/v1/people", peopleSchema);
  const found = people.find((one) => personKey(one.person) === personKey(person));
  if (found === undefined) throw new ExitError(EXIT.failed, `nobody is called "${person}"`);
  await cli.api.change(renameChanges(found, name));
  cli.report(
    { ...found, person: name },
    `${person} is now called ${name}. ` +
      `To undo this: watercooler people rename ${forShell(name)} ${forShell(person)}\n`,
  );
}

async function remove(cli: Cli, text: string): Promise<void> {
  const mac = macOf(text);
  const person = ownerOf(await cli.api.get("/v1/people", peopleSchema), mac);
  if (person === undefined) {
    const message = `${mac} is not registered: "watercooler people" lists all devices`;
    throw new ExitError(EXIT.failed, message);
  }
  await cli.api.change([phoneChange(mac)]);
  cli.report({ mac, person }, `Removed ${mac} of ${person}. All Pis forget whose it was.\n`);
}

function ownerOf(people: readonly PersonDocument[], mac: string): string | undefined {
  return people.find(({ devices }) => devices.some((device) => device.mac === mac))?.person;
}

function macOf(text: string): string {
  const mac = parseMac(text);
  if (mac !== undefined) return mac;
  const example = "use the Wi-Fi address from the device's settings, such as 3c:22:fb:01:02:03";
  throw new ExitError(EXIT.usage, `"${text}" is not a device's MAC address: ${example}`);
}
