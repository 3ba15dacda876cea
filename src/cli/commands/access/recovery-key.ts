import { Option } from "commander";
import { confirmRecoveryKey, fetchRecoveryKey } from "#api/client/access";
import { keyOfSeed } from "#api/client/keys";
import { type Leaver, nameOwner } from "#api/client/leaving";
import { EXIT, ExitError } from "#base/exit";
import { recoveryKeyText, recoverySeed } from "#office/access/shared/recovery-key";
import { personKey } from "#office/network/shared/person-name";
import { keptRootSeed } from "#trust/keys/root-key-file";
import type { Cli } from "../../cli.ts";
import { dataFolders, type NodeApiOptions } from "../../connect.ts";
import { apiCommand, type CommandFile } from "../../options.ts";
import { readLine } from "../../prompt.ts";
import { OWN_PASSWORD, passwordText } from "./access.ts";
import { listText, lostText, removePerson } from "./leaving.ts";
import { newPassword } from "./new-password.ts";
import { confirmOutOfContact } from "./out-of-contact.ts";

const IN_THE_SAFE = "The recovery key belongs in the firm's safe: a copy works for ever.\n";

export const commands = {
  "recovery-key"(command, run) {
    apiCommand(command, { example: "watercooler recovery-key --owner Ana" })
      .option("--confirm", "say that you have saved it, so that all Pis wipe it")
      .addOption(
        new Option(
          "--owner <name>",
          "name a new owner, or give the owner a new password; asks for the recovery key",
        ).conflicts("confirm"),
      )
      .option(
        "--keep <names...>",
        "the former owner's links that go on working, or her Pis of an overused code",
      )
      .option(...OWN_PASSWORD)
      .action(run(recoveryKey));
  },
} satisfies CommandFile;

interface RecoveryOptions extends NodeApiOptions {
  readonly confirm?: true;
  readonly owner?: string;
  readonly keep?: readonly string[];
  readonly password?: true;
}

async function recoveryKey(cli: Cli, options: RecoveryOptions): Promise<void> {
  if (options.confirm) return confirm(cli);
  // The file can be read also while the Pi does not run.
  const usual = options.node === undefined ? dataFolders(cli) : [cli.api.rootFolder ?? []].flat();
  const [seed] = (options.data ? [options.data] : usual).flatMap((one) => keptRootSeed(one) ?? []);
  if (options.owner !== undefined) return newOwner(cli, options.owner, seed, options);
  const key = seed ? recoveryKeyText(seed) : await fetchRecoveryKey(await cli.api.session());
  cli.report(
    { key },
    `\n    ${key}\n\n${IN_THE_SAFE}Write it down. Then run: watercooler recovery-key --confirm\n`,
  );
}

async function confirm(cli: Cli): Promise<void> {
  if (!(await cli.api.access()).has_owner) {
    const fix = "watercooler access add NAME --role administrator";
    throw new ExitError(EXIT.failed, `the office has no owner yet: first run "${fix}"`);
  }
  await confirmRecoveryKey(await cli.api.session());
  cli.report({ saved: true }, `All Pis wipe the recovery key.\n${IN_THE_SAFE}`);
}

/** Names the owner. A former owner with another name leaves like any administrator. */
async function newOwner(
  cli: Cli,
  name: string,
  kept: Uint8Array | undefined,
  { password, keep = [] }: RecoveryOptions,
): Promise<void> {
  const office = await cli.api.office();
  const recovery = keyOfSeed(kept ?? (await typedSeed()));
  if (recovery.id !== office) {
    throw new ExitError(EXIT.notAllowed, "this recovery key is of another office: check --node");
  }
  const { key, proposed } = await newPassword(office, name, password ? "own" : "proposed");
  const api = cli.api.with(recovery);
  const sessions = [await api.session(), await cli.api.with(key).session()] as const;
  const document = { name, key: key.id, password: proposed };
  const text = `${name} is the owner now.\n`;
  const handOver = (leaver?: Leaver) => {
    // The password is shown first, so that it is not lost if a later step fails.
    if (!cli.json) cli.stdout(passwordText(name, proposed));
    return nameOwner(...sessions, name, leaver);
  };

  const { owner: former } = await api.access();
  if (former !== null && personKey(former.name) !== personKey(name)) {
    return removePerson({ ...cli, api }, former, { keep }, async (leaver) => ({
      left: await handOver(leaver),
      successor: { document, text: text + IN_THE_SAFE },
    }));
  }

  if (former !== null) await confirmOutOfContact({ ...cli, api });
  const { administrators, lost } = await handOver();
  cli.report(document, text + listText(administrators) + lostText(lost));
}

async function typedSeed(): Promise<Uint8Array> {
  const seed = recoverySeed(await readLine("Recovery key", "hidden"));
  if (seed.ok) return seed.value;
  throw new ExitError(EXIT.usage, seed.error);
}
