// The subcommand of `doctor` that validates a configuration file without starting Watercooler.

import { EXIT, ExitError } from "#base/exit";
import { withCertificate } from "#config/https-certificate";
import type { Cli } from "../../cli.ts";
import { tryLoad } from "../../load-config.ts";

/** Checks a configuration file. If it is invalid, throws an `ExitError` with a line per mistake. */
export async function configCheck(cli: Cli, file: string | undefined): Promise<void> {
  const reportInvalid = (problems: readonly string[]) => {
    if (cli.json) cli.printJson({ ok: false, file: file ?? null, problems });
    return new ExitError(EXIT.badConfiguration, problems.join("\n"));
  };

  const loaded = await tryLoad(cli, { config: file });
  if (!loaded.ok) throw reportInvalid(loaded.error);
  const { config, path, warnings } = loaded.value;
  // Also check the HTTPS certificate and key files, if the configuration names any.
  const certificateCheck = withCertificate(config);
  if (!certificateCheck.ok) throw reportInvalid([certificateCheck.error]);

  if (cli.json) {
    return cli.printJson({ ok: true, file: path ?? null, config, problems: [], warnings });
  }
  cli.stdout(warnings.map((line) => `warning: ${line}\n`).join(""));
  if (path !== undefined) return cli.stdout(`${path} is valid.\n`);
  cli.stdout("There is no configuration file, so this Pi uses the default configuration.\n");
}
