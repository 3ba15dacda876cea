// The commands that back up this Pi's data and private key to a file, and restore them from it.

import { resolve } from "node:path";
import * as v from "valibot";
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
      .argument("<file>", "where to save the backup")
      .option("--force", "overwrite the file if it already exists")
      .option("--without-history", "leave out past readings")
      .option(
        "--node <url>",
        "the address of the running Pi (default: the address in its configuration file, or " +
          `${NODE_DEFAULT})`,
      )
      .action(run(backup));
    localCommand(command.command("restore").description("restore this Pi from a backup"), {
      example: "sudo watercooler backup restore pi.backup",
    })
      .argument("<file>", "the backup file to restore")
      .option(
        "--force",
        "restore even if this Pi already has data (the existing data is moved aside)",
      )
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

/** Saves this Pi's data to a file. It works whether or not Watercooler is running. */
async function backup(cli: Cli, file: string, options: BackupArguments): Promise<void> {
  const loaded = await load(cli, options);
  const result = await cli.backup(loaded, {
    path: resolve(cli.cwd, file),
    owner: findSudoUser(cli),
    overwrite: options.force ? "replace" : "refuse",
    history: options.withoutHistory ? "without" : "with",
    signal: cli.signal,
    // A running node has its databases open, so it is asked to make the copies itself.
    askForCopies: async (request) => {
      const client = localClient(cli, options, loaded.config);
      // The node responds within a few seconds even if it is still copying, so ask until it is
      // done.
      let done = false;
      while (!done) ({ done } = await client.post("/v1/backup", request, backupCopiesSchema));
    },
    progress: printProgress(cli),
  });

  cli.report(
    result,
    `Backed up this Pi to ${result.file} (${bytes(result.bytes)}).\n` +
      "The file contains the Pi's private key, so store it where no one else can read it.\n",
  );
}

const idSchema = v.pipe(v.string(), v.digits(), v.transform(Number));
const sudoUserSchema = v.object({ uid: idSchema, gid: idSchema });

/** Returns the user who ran sudo, if any. They have to own the backup to fetch it with scp. */
function findSudoUser({ env }: Cli) {
  const user = v.safeParse(sudoUserSchema, { uid: env.SUDO_UID, gid: env.SUDO_GID });
  return user.success ? user.output : undefined;
}

/** Returns a client for this Pi, at the address that the user gave or else the configured one. */
function localClient(cli: Cli, { node }: BackupArguments, { api, dataDir }: Config): NodeClient {
  const givenAddress = node ?? (cli.env.WATERCOOLER_NODE || undefined);
  if (givenAddress === undefined && api.listen === "") {
    throw new ExitError(
      EXIT.failed,
      "Can't back up this Pi while it is running, because its API is turned off. Stop " +
        "Watercooler and try again.",
    );
  }
  return apiClient(cli, { node: givenAddress ?? localNode(api.listen), data: dataDir });
}

/** Returns a callback that prints a line after each tenth of a large file. */
function printProgress(cli: Cli): (done: number, total: number) => void {
  let printed = 0;
  return (done, total) => {
    const tenth = Math.floor((10 * done) / total);
    if (total < PROGRESS_BYTES_MIN || tenth === printed) return;
    printed = tenth;
    cli.stderr(`Saved ${bytes(done)} of ${bytes(total)}\n`);
  };
}

interface RestoreArguments extends LocalOptions {
  readonly force?: true;
}

async function restore(cli: Cli, file: string, options: RestoreArguments): Promise<void> {
  const { config } = await load(cli, options);
  const ifDataExists = options.force ? "move aside" : "refuse";
  const restored = await cli.restore(resolve(cli.cwd, file), config.dataDir, ifDataExists);

  // The Pi is stopped, so it can't be asked for the office's time zone.
  const { name, made_at: madeAt, before } = restored;
  const lines = [
    `Restored ${name} to ${restored.data} from the backup made on ${localTime(madeAt, undefined)}.`,
  ];
  if (before !== null) lines.push(`The previous data has been moved to ${before}.`);
  lines.push(
    "Before you start this Pi, make sure that the original Pi is switched off.",
    "If your office has other Pis, restoring a backup doesn't undo any changes, because those " +
      "Pis send them again. To bring back deleted devices, rooms or settings, run " +
      '"watercooler settings import FILE" with an earlier export.',
    "If this is the only Pi left in your office, all passwords, API tokens and join codes have " +
      "been reset to their state in the backup. Repeat any password changes and revocations that " +
      "you have made since then.",
  );
  cli.report(restored, `${lines.join("\n")}\n`);
}
