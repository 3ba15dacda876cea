import { Option } from "commander";
import { confirmRecoveryKey, fetchRecoveryKey, nameOwner } from "../../../api/client/access.ts";
import { keyOfSeed } from "../../../api/client/keys.ts";
import { EXIT, ExitError } from "../../../base/exit.ts";
import { recoveryKeyText, recoverySeed } from "../../../base/recovery-key.ts";
import { keptRootSeed } from "../../../trust/keys/root-key-file.ts";
import type { Cli } from "../../cli.ts";
import { dataFolders, type NodeApiOptions } from "../../connect.ts";
import { apiCommand, type CommandFile } from "../../options.ts";
import { readLine } from "../../prompt.ts";
import { OWN_PASSWORD, passwordText } from "./access.ts";
import { listText } from "./leaving.ts";
import { newPassword } from "./new-password.ts";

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
      .option(...OWN_PASSWORD)
      .action(run(recoveryKey));
  },
} satisfies CommandFile;

interface RecoveryOptions extends NodeApiOptions {
  readonly confirm?: true;
  readonly owner?: string;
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
    `\n    ${key}\n\nWrite down this recovery key. Then run: watercooler recovery-key --confirm\n`,
  );
}

async function confirm(cli: Cli): Promise<void> {
  if (!(await cli.api.access()).has_owner) {
    const fix = "watercooler access add NAME --role administrator";
    throw new ExitError(EXIT.failed, `the office has no owner yet: first run "${fix}"`);
  }
  await confirmRecoveryKey(await cli.api.session());
  cli.report({ saved: true }, "All Pis wipe the recovery key. Keep your copy in a safe place.\n");
}

/** Names the owner. All that the former owner set stays. */
async function newOwner(
  cli: Cli,
  name: string,
  kept: Uint8Array | undefined,
  { password }: RecoveryOptions,
): Promise<void> {
  const office = await cli.api.office();
  const recovery = keyOfSeed(kept ?? (await typedSeed()));
  if (recovery.id !== office) {
    throw new ExitError(EXIT.notAllowed, "this recovery key is of another office: check --node");
  }
  const { key, proposed } = await newPassword(office, name, password ? "own" : "proposed");
  const sessions = [
    await cli.api.with(recovery).session(),
    await cli.api.with(key).session(),
  ] as const;
  // The password is shown first, so that it is not lost if a later step fails.
  if (!cli.json) cli.stdout(passwordText(name, proposed));
  const others = await nameOwner(...sessions, name);
  cli.report(
    { name, key: key.id, password: proposed },
    `${name} is the owner now.\n${listText(others)}`,
  );
}

async function typedSeed(): Promise<Uint8Array> {
  const seed = recoverySeed(await readLine("Recovery key", "hidden"));
  if (seed.ok) return seed.value;
  throw new ExitError(EXIT.usage, seed.error);
}
