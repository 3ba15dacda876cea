import { EXIT, ExitError } from "#base/exit";
import type { Cli } from "../../cli.ts";
import { load, sameNode } from "../../load-config.ts";
import { type CommandFile, type LocalOptions, localCommand } from "../../options.ts";
import { isServiceActive, systemctl } from "../../systemctl.ts";

export const commands = {
  join(command, run) {
    localCommand(command, { example: "watercooler join CODE 10.0.0.7" })
      .argument("[code]", 'the join code, from "Add a Pi" on the page or "watercooler pi add"')
      .argument("[address]", "HOST or HOST:PORT of a Pi of the office, if none is found")
      .option("--new", "make a new office instead")
      .option("--leave", "leave the present office, and begin as a new Pi with a new key")
      .action(run(join));
  },
} satisfies CommandFile;

interface JoinArguments extends LocalOptions {
  readonly leave?: true;
  readonly new?: true;
}

/** Makes this Pi a member of an office. A removed Pi and a copied card need it with `--leave`. */
async function join(
  cli: Cli,
  code: string | undefined,
  address: string | undefined,
  options: JoinArguments,
): Promise<void> {
  if ((code === undefined) === (options.new === undefined)) {
    throw new ExitError(EXIT.usage, "add either a join code or --new");
  }
  const { config } = await load(cli, options);
  const ifMember = options.leave ? "leave" : "refuse";
  // A Pi can't leave its office while it runs. One that waits for an office reads the new files.
  const isStopped = process.getuid?.() === 0 && options.leave === true && (await isServiceActive());
  if (isStopped) await systemctl("stop");
  try {
    const joined = await cli.joinOffice(config, { code, address, ifMember });
    cli.report(joined, `This Pi has ${options.new ? "made a new" : "joined the"} office.\n`);
  } finally {
    if (isStopped) await systemctl("start");
  }
  if (cli.json) return;
  if (options.new) {
    cli.stdout(cli.hints.local('"sudo watercooler status" shows the link that sets it up.\n'));
  }
  if (isStopped) return;

  const service = cli.hints.isPackage ? 'with "sudo systemctl start watercooler", or ' : "";
  cli.stdout(
    `If it is not running, start it ${service}with "watercooler up${sameNode(options)}".\n`,
  );
}
