import { BluezRadio } from "../../../firmware-bridge/src/bluetooth/bluez.ts";
import { createHardware } from "../../../firmware-bridge/src/buses/hardware.ts";
import { messageOf, withDeadline } from "../../base/time/deadline.ts";
import { SECOND_MS } from "../../base/time/time.ts";
import { systemTimers } from "../../base/time/timers.ts";
import type { Config } from "../../config/config.ts";
import type { Finding, LocalNodeState } from "../../doctor/finding.ts";
import {
  checkBluetooth,
  checkCertificate,
  checkClock,
  checkDisk,
  checkI2c,
  checkKeys,
  checkPower,
  checkWifi,
} from "../../doctor/machine.ts";
import { type RunProgram, runProgram } from "../../doctor/run-program.ts";
import type { SettingsDocument } from "../../office/settings/schemas.ts";
import { checkMdns, checkNeighbours, checkPeers, checkPort } from "./network.ts";
import { checkService } from "./service.ts";

/** A check that hangs must not stop the others. A guess. */
const CHECK_MS_MAX = 20 * SECOND_MS;

export interface Examination {
  readonly config: Config;
  /** The time; that of this machine by default. */
  readonly wallMs?: number;
  readonly node: LocalNodeState;
  /** The options that hints repeat, such as " --config a.yaml". */
  readonly options?: string;
  readonly run?: RunProgram;
  /** The settings of the office, if the node has told them. */
  readonly office?: SettingsDocument | undefined;
  /** The platforms of the office's devices. */
  readonly platforms?: readonly string[] | undefined;
}

/** Checks this machine for a node with this configuration. */
export async function examine(examination: Examination): Promise<readonly Finding[]> {
  const { config, wallMs = Date.now(), node, office, options = "", run = runProgram } = examination;
  const { mesh, api } = config;
  const { files } = createHardware(systemTimers);
  const radio = examination.platforms?.includes("bluetooth") && new BluezRadio(systemTimers, files);
  const checks: readonly (readonly [string, () => Promise<readonly Finding[]>])[] = [
    ["service", () => checkService(run)],
    ["i2c", () => checkI2c(files)],
    ["clock", () => checkClock(wallMs, run)],
    ["disk", () => checkDisk(config.dataDir, node)],
    ["keys", async () => checkKeys(config.dataDir, options)],
    ["power", () => checkPower(run)],
    ["ports", () => checkPort("mesh.listen", mesh.listen, node, run)],
    ["ports", () => checkPort("api.listen", api.listen, node, run)],
    ["https", async () => checkCertificate(config)],
    ["wifi", () => checkWifi(files, run)],
    ["bluetooth", async () => (radio ? checkBluetooth(radio, run) : [])],
    ["mdns", () => checkMdns(mesh.discovery)],
    ["peers", () => checkPeers(mesh)],
    ["neighbours", () => checkNeighbours(config, office?.values)],
  ];
  const findings: Finding[] = [];
  for (const [name, check] of checks) {
    const late = () => `no answer in ${CHECK_MS_MAX / SECOND_MS} s`;
    try {
      findings.push(...(await withDeadline(systemTimers, CHECK_MS_MAX, check(), late)));
    } catch (error) {
      findings.push({ check: name, state: "fail", says: `the check failed: ${messageOf(error)}` });
    }
  }
  return findings;
}
