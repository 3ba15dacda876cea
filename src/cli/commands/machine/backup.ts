import { resolve } from "node:path";
import { EXIT, ExitError } from "#base/exit";
import type { Config } from "#config/config";
import { backupCopiesSchema } from "#daemon/backup/schemas";
import type { Cli } from "../../cli.ts";
import type { NodeClient } from "../../client.ts";
import { apiClient } from "../../connect.ts";
import { bytes, localTime } from "../../format.ts";
import { load } from "../../load-config.ts";
import { localNode, NODE_DEFAULT } from "../../node-url.ts";
import { type CommandFile, type LocalOptions, localCommand } from "../../options.ts";

export const commands = {
  backup(command, run) {
    localCommand(command, { example: "sudo watercooler backup pi.backup" })
      .argument("<file>", "the backup to write")
      .option("--force", "overwrite the file")
      .option("--without-history", "leave out past readings")
      .option(
        "--node <url>",
        `the running Pi (default: from its configuration, else ${NODE_DEFAULT})`,
      )
      .action(run(backup));
    localCommand(command.command("restore").description("restore this Pi from a backup"), {
      example: "sudo watercooler backup restore pi.backup",
    })
      .argument("<file>", "the backup to read")
      .option("--force", "move the data of the present Pi aside")
      .action(run(restore));
  },
} satisfies CommandFile;

interface BackupArguments extends LocalOptions {
  readonly force?: true;
  readonly withoutHistory?: true;
  readonly node?: string;
}

/** Smaller files are copied without showing progress. */
const PROGRESS_BYTES_MIN = 50_000_000;

/** Saves this machine's node to a file, whether it runs or not. */
async function backup(cli: Cli, file: string, options: BackupArguments): Promise<void> {
  const loaded = await load(cli, options);
  const made = await cli.backup(loaded, {
    path: resolve(cli.cwd, file),
    overwrite: options.force ? "replace" : "refuse",
    history: options.withoutHistory ? "without" : "with",
    signal: cli.signal,
    askForCopies: async (request) => {
      const client = localClient(cli, options, loaded.config);
      // The node answers after some seconds at the latest, also if it is still copying.
      let done = false;
      while (!done) ({ done } = await client.post("/v1/backup", request, backupCopiesSchema));
    },
    progress: printProgress(cli),
  });
  cli.report(
    made,
    `Saved this Pi to ${made.file} (${bytes(made.bytes)}).\n` +
      "The file contains the Pi's private key. Keep it where nobody else can read it.\n",
  );
}

/** A client for the node on this machine: the one that is named, else the configured one. */
function localClient(cli: Cli, { node }: BackupArguments, { api, dataDir }: Config): NodeClient {
  const named = node ?? (cli.env.WATERCOOLER_NODE || undefined);
  if (named === undefined && api.listen === "") {
    throw new ExitError(EXIT.failed, "the Pi is running without its API: stop it first");
  }
  return apiClient(cli, { node: named ?? localNode(api.listen), data: dataDir });
}

/** Prints a line for each tenth of a large file. */
function printProgress(cli: Cli): (done: number, all: number) => void {
  let printed = 0;
  return (done, all) => {
    const tenth = Math.floor((10 * done) / all);
    if (all < PROGRESS_BYTES_MIN || tenth === printed) return;
    printed = tenth;
    cli.stderr(`Saved ${bytes(done)} of ${bytes(all)}\n`);
  };
}

interface RestoreArguments extends LocalOptions {
  readonly force?: true;
}

async function restore(cli: Cli, file: string, options: RestoreArguments): Promise<void> {
  const { config } = await load(cli, options);
  const over = options.force ? "move aside" : "refuse";
  const restored = await cli.restore(resolve(cli.cwd, file), config.dataDir, over);
  const { name, made_at: madeAt, before } = restored;
  const lines = [`Restored ${name} as of ${localTime(madeAt)} to ${restored.data}.`];
  if (before !== null) lines.push(`The former data is now in ${before}.`);
  lines.push(
    "If this is the only copy of your office, its passwords, API tokens and join codes are back " +
      "to how they were then. Change or revoke them again where needed.",
  );
  lines.push(
    "Before you start this Pi, make sure that the original is off.",
    "If no other Pi of the office is left, its passwords and API tokens are now those of the " +
      "backup, including any that were changed or revoked later. Change or revoke them again.",
  );
  cli.report(restored, `${lines.join("\n")}\n`);
}
