import { readFile } from "node:fs/promises";
import { EXIT } from "../../base/exit.ts";
import { type Finding, failure, fine, warning } from "../../doctor/finding.ts";
import type { RunProgram } from "../../doctor/run-program.ts";
import { SERVICE } from "../systemctl.ts";

const CHECK = "service";
/** From this many restarts on, something is wrong. A guess. */
const RESTARTS_WARN = 3;
const LOG = `sudo journalctl -u ${SERVICE} -n 20`;
const CONTROLLERS = "/sys/fs/cgroup/cgroup.controllers";
const PROPERTIES = [
  "LoadState",
  "ActiveState",
  "UnitFileState",
  "NRestarts",
  "ExecMainStatus",
  "MemoryMax",
];

type Unit = ReadonlyMap<string, string>;

/** Checks that systemd runs the node. Finds nothing if the service is not installed. */
export async function checkService(
  run: RunProgram,
  controllers = CONTROLLERS,
): Promise<readonly Finding[]> {
  const properties = PROPERTIES.map((name) => `--property=${name}`);
  const unit = parseUnit(await run("systemctl", "show", SERVICE, ...properties));
  if (unit.get("LoadState") !== "loaded") return [];
  return [checkState(unit), ...checkStart(unit), ...(await checkMemory(unit, controllers))];
}

function parseUnit(text: string): Unit {
  return new Map(
    [...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name = "", value = ""]) => [name, value]),
  );
}

function checkState(unit: Unit): Finding {
  const state = unit.get("ActiveState") ?? "unknown";
  const restarts = Number(unit.get("NRestarts") ?? 0);
  const times = restarts === 1 ? "once" : `${restarts} times`;
  const says = `${state}${restarts === 0 ? "" : `, restarted ${times}`}`;
  if (state === "active") {
    if (restarts < RESTARTS_WARN) return fine(CHECK, says);
    return warning(CHECK, says, `see why: ${LOG}`);
  }
  if (state === "activating" || state === "reloading") {
    return warning(CHECK, says, `it may be waiting to join an office: ${LOG}`);
  }
  const exitCode = Number(unit.get("ExecMainStatus"));
  if (exitCode === EXIT.badConfiguration) {
    const fix = "sudo watercooler doctor config /etc/watercooler/watercooler.yaml";
    return failure(CHECK, `${state}, because its configuration is invalid`, fix);
  }
  if (exitCode === EXIT.notAllowed) {
    return failure(CHECK, `${state}, because its office does not accept it`, LOG);
  }
  return failure(CHECK, says, state === "failed" ? LOG : `sudo systemctl start ${SERVICE}`);
}

function checkStart(unit: Unit): readonly Finding[] {
  if (unit.get("UnitFileState") !== "disabled") return [];
  const fix = `sudo systemctl enable ${SERVICE}`;
  return [warning(CHECK, "does not start when this machine boots", fix)];
}

/** On Raspberry Pi OS, a memory limit only works after a change of the boot options. */
async function checkMemory(unit: Unit, controllers: string): Promise<readonly Finding[]> {
  const limit = unit.get("MemoryMax") ?? "infinity";
  const text = await readFile(controllers, "utf8").catch(() => undefined);
  if (text === undefined || limit === "infinity" || /\bmemory\b/.test(text)) return [];
  const fix = "add cgroup_enable=memory to the line in /boot/firmware/cmdline.txt, and reboot";
  return [warning(CHECK, "the kernel ignores its memory limit", fix)];
}
