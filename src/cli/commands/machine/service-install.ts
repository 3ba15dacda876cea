import { execFile } from "node:child_process";
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { builtFile } from "../../../base/built-file.ts";
import { EXIT, ExitError } from "../../../base/exit.ts";
import type { Cli } from "../../cli.ts";
import { ApiError, PACKAGE_UNIT } from "../../client.ts";
import { load } from "../../load-config.ts";
import { isServiceActive, SERVICE, systemctl } from "../../systemctl.ts";

const UNIT = `/etc/systemd/system/${SERVICE}.service`;
/** The groups that may use the sensors. A system without sensors lacks some of them. */
const GROUPS = ["gpio", "i2c", "dialout", "plugdev", "video"];

const run = promisify(execFile);

/** Makes systemd run the node of this source folder, with the data that `up` uses. */
export async function serviceInstall(cli: Cli): Promise<void> {
  const source = dirname(builtFile("../../package.json"));
  if (existsSync(PACKAGE_UNIT) || !existsSync(join(source, "systemd"))) {
    throw new ExitError(EXIT.failed, `the package has installed it: systemctl status ${SERVICE}`);
  }
  if (process.getuid?.() !== 0) {
    throw new ExitError(
      EXIT.notAllowed,
      `this needs root: sudo node ${process.argv[1]} up install`,
    );
  }
  await refuseSecondNode(cli);
  // Not root: the node keeps the data that it had when the owner of the folder ran it by hand.
  const { uid } = statSync(source);
  const passwd = (await run("getent", ["passwd", String(uid)])).stdout.trim().split(":");
  const [user = "", , , , , home = ""] = passwd;
  const { config } = await load({ ...cli, cwd: source, homedir: home }, {});
  await run("runuser", ["-u", user, "--", "mkdir", "-p", config.dataDir]);
  const groups = await Promise.all(GROUPS.map(existingGroup));
  const unit = readFileSync(join(source, "systemd", `${SERVICE}.service`), "utf8");
  const own = [
    "",
    "# This Pi runs from source. Later lines replace those above.",
    "[Service]",
    "ExecStart=",
    `ExecStart=${quoted(process.execPath)} ${quoted(join(source, "bin/watercooler.js"))} up`,
    "ExecReload=",
    'ExecReload=/bin/sh -c "kill -HUP $MAINPID"',
    `WorkingDirectory=${escaped(source)}`,
    `User=${user}`,
    "Group=",
    `SupplementaryGroups=${groups.flat().join(" ")}`,
    "StateDirectory=",
    `Environment=${quoted(`STATE_DIRECTORY=${config.dataDir}`)}`,
    "ProtectHome=read-only",
    `ReadWritePaths=${quoted(config.dataDir)}`,
    "",
  ];
  writeFileSync(UNIT, unit + own.join("\n"));
  for (const action of ["daemon-reload", "enable", "restart"] as const) await systemctl(action);
  cli.stdout(
    "Watercooler now runs as a service. It also starts when this machine boots.\n" +
      `To see its log:  journalctl -u ${SERVICE}\n` +
      `To remove it:    sudo systemctl disable --now ${SERVICE}\n`,
  );
}

/** Two nodes can't use the same ports and data. */
async function refuseSecondNode(cli: Cli): Promise<void> {
  if (await isServiceActive()) return;
  try {
    await cli.api.raw("/v1/node");
  } catch (error) {
    if (error instanceof ExitError && !(error instanceof ApiError)) return;
    if (!(error instanceof ExitError)) throw error;
  }
  const message = "a Pi already runs on this machine: stop it with Ctrl-C, then try again";
  throw new ExitError(EXIT.failed, message);
}

async function existingGroup(name: string): Promise<readonly string[]> {
  return run("getent", ["group", name]).then(
    () => [name],
    () => [],
  );
}

/** A path as systemd.service(5) reads it. */
function quoted(path: string): string {
  return `"${escaped(path).replace(/["\\]/g, "\\$&")}"`;
}

function escaped(path: string): string {
  return path.replaceAll("%", "%%");
}
