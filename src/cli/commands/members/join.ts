// The command with which this Pi joins an existing office, or creates a new one.

import { EXIT, ExitError } from "#base/exit";
import type { Cli } from "../../cli.ts";
import { load, sameNodeOptions } from "../../load-config.ts";
import { type CommandFile, type LocalOptions, localCommand } from "../../options.ts";
import { isServiceActive, systemctl } from "../../systemctl.ts";

export const commands = {
  join(command, run) {
    localCommand(command, { example: "watercooler join CODE 10.0.0.7" })
      .argument(
        "[code]",
        'the join code, from "Add a Pi" on the dashboard or from "watercooler pis add"',
      )
      .argument(
        "[address]",
        "the HOST or HOST:PORT of a Pi in the office, if the office isn't found automatically",
      )
      .option("--new", "create a new office instead of joining one")
      .option(
        "--leave",
        "leave the current office first, and start again as a new Pi with a new key",
      )
      .action(run(join));
  },
} satisfies CommandFile;

interface JoinArguments extends LocalOptions {
  readonly leave?: true;
  readonly new?: true;
}

/** Makes this Pi a member of an office. A Pi that knows that it was removed needs no `--leave`. */
async function join(
  cli: Cli,
  code: string | undefined,
  address: string | undefined,
  options: JoinArguments,
): Promise<void> {
  const hasBoth = code !== undefined && options.new !== undefined;
  const hasNeither = code === undefined && options.new === undefined;
  if (hasBoth || hasNeither) {
    throw new ExitError(
      EXIT.usage,
      "Specify either a join code to join an office, or --new to create one.",
    );
  }

  const { config } = await load(cli, options);
  const { isMarkedAsRemoved } = await import("#trust/members/membership-file");
  const isLeaving = options.leave === true || isMarkedAsRemoved(config.dataDir);
  const ifMember = isLeaving ? "leave" : "refuse";

  // Stop the service first, because a Pi can't leave its office while it is running. A Pi that is
  // still waiting for an office can keep running, because it picks up the new files by itself.
  const restartsService = process.getuid?.() === 0 && isLeaving && (await isServiceActive());
  if (restartsService) await systemctl("stop");
  try {
    const joined = await cli.joinOffice(config, { code, address, ifMember });
    cli.report(joined, `This Pi has ${options.new ? "created a new" : "joined the"} office.\n`);
  } finally {
    if (restartsService) await systemctl("start");
  }

  if (cli.json) return;
  if (options.new) {
    cli.stdout(cli.hints.local('To get the setup link, run "sudo watercooler status".\n'));
  }
  if (restartsService) return;

  const service = cli.hints.isPackage ? 'with "sudo systemctl start watercooler" or ' : "";
  cli.stdout(
    `If Watercooler isn't running yet, start it ${service}` +
      `with "watercooler up${sameNodeOptions(options)}".\n`,
  );
}
