import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { randomInt, SeededRandom } from "#base/random";
import type { Dots } from "./dots.ts";
import type { Pi } from "./pi.ts";
import { type Fault, type FaultKind, versionSignals } from "./plan.ts";
import { changeVersion } from "./versions.ts";

const HOSTILE = fileURLToPath(new URL("./hostile-peer.ts", import.meta.url));
const CLOCKS = ["+12y", "-6y", "+90d", "-3h", "+2h", "-20s", "+40s"];
const LOSS_PERCENT_MIN = 5;
const LOSS_PERCENT_SPAN = 30;
/** How many bits to flip in a file at most. */
const FLIPS_MAX = 200;

/** The nodes that faults can affect. */
export interface Office {
  readonly pis: readonly Pi[];
  /** Another host, for a cloned card or an attacker. */
  readonly visitor: Pi;
  readonly secretFile: string;
  readonly dots: Dots;
}

interface ActiveFault {
  /** Ends the fault. Call it only once. */
  end(): Promise<void> | void;
}

/** Starts a fault. */
export async function begin(fault: Fault, office: Office): Promise<ActiveFault> {
  return starters[fault.kind](fault, office, office.pis[fault.node] as Pi);
}

type Starter = (fault: Fault, office: Office, pi: Pi) => Promise<ActiveFault>;

const starters: Readonly<Record<FaultKind, Starter>> = {
  kill: async (_fault, { dots }, pi) => {
    await pi.host.kill("SIGKILL");
    dots.record(pi);
    return { end: () => pi.host.start() };
  },
  stop: async (_fault, _office, pi) => {
    pi.signal("SIGSTOP");
    return { end: () => pi.signal("SIGCONT") };
  },
  split: async ({ others }, { pis }) => {
    for (const other of others) pis[other]?.host.plug("br1");
    return {
      end: () => {
        for (const other of others) pis[other]?.host.plug("br0");
      },
    };
  },
  "one-way": async ({ others }, { pis }, pi) => {
    const from = others.flatMap((other) => pis[other]?.host.mac() ?? []);
    return dropping(pi, ...from.map((mac) => `ether saddr ${mac}`));
  },
  loss: async ({ choice }, _office, pi) => {
    const percent = LOSS_PERCENT_MIN + Math.floor(choice * LOSS_PERCENT_SPAN);
    return dropping(pi, `numgen random mod 100 < ${percent}`);
  },
  full: async (_fault, _office, pi) => {
    pi.fillDisk();
    return { end: () => pi.emptyDisk() };
  },
  stall: async (_fault, _office, pi) => {
    pi.freeze();
    return { end: () => pi.thaw() };
  },
  clock: async ({ choice }, _office, pi) => {
    pi.setClock(CLOCKS[Math.floor(choice * CLOCKS.length)] ?? "+1d");
    return { end: () => pi.setClock("+0") };
  },
  corrupt: async ({ choice }, { dots }, pi) => {
    await pi.host.kill(choice < 0.5 ? "SIGTERM" : "SIGKILL");
    dots.record(pi);
    damage(pi.data, choice);
    pi.host.start();
    return { end: () => {} };
  },
  clone,
  hostile: async ({ choice }, office, pi) => {
    const { host } = office.visitor;
    const words = [
      HOSTILE,
      pi.host.address,
      office.secretFile,
      String(Math.floor(choice * 2 ** 31)),
    ];
    const command = ["netns", "exec", host.name, process.execPath, ...words];
    const child = spawn("ip", command, { stdio: ["ignore", "ignore", "inherit"] });
    return { end: () => ended(child) };
  },
  version: async ({ choice }, { dots }, pi) => {
    const { there, back } = versionSignals(choice);
    await changeVersion(pi, there, dots);
    return { end: () => changeVersion(pi, back, dots) };
  },
};

function dropping(pi: Pi, ...matches: readonly string[]): ActiveFault {
  pi.dropIncoming(...matches);
  return { end: () => pi.acceptIncoming() };
}

/** Starts two nodes with the same card. At the end the copy stops and the original restarts. */
async function clone({ choice }: Fault, office: Office, pi: Pi): Promise<ActiveFault> {
  const { visitor, dots } = office;
  await pi.host.kill(choice < 0.5 ? "SIGTERM" : "SIGKILL");
  dots.record(pi);
  for (const name of readdirSync(visitor.data)) {
    if (name !== "lost+found") rmSync(join(visitor.data, name), { recursive: true, force: true });
  }
  for (const name of readdirSync(pi.data)) {
    // A killed Pi leaves its socket file, which can't be copied.
    if (name === "lost+found" || name === "filler" || name.endsWith(".sock")) continue;
    cpSync(join(pi.data, name), join(visitor.data, name), { recursive: true });
  }
  // The card also contains the program.
  visitor.host.program = pi.host.program;
  pi.host.start();
  visitor.host.start();
  return {
    end: async () => {
      await visitor.host.kill("SIGTERM");
      dots.record(visitor);
      await pi.host.kill("SIGTERM");
      dots.record(pi);
      pi.host.start();
    },
  };
}

/** Flips random bits in the files of a closed store. */
function damage(folder: string, choice: number): void {
  const random = new SeededRandom(Math.floor(choice * 2 ** 31));
  const names = ["state.db", "state.db-wal", "history.db"];
  const existing = names.filter((name) => existsSync(join(folder, name)));
  for (const name of existing) {
    const path = join(folder, name);
    const bytes = readFileSync(path);
    if (bytes.length === 0 || (name !== "state.db" && random.next() < 0.5)) continue;
    const flips = 1 + randomInt(random, FLIPS_MAX);
    for (let each = 0; each < flips; each++) {
      const at = randomInt(random, bytes.length);
      bytes[at] = (bytes[at] ?? 0) ^ (1 << randomInt(random, 8));
    }
    writeFileSync(path, bytes);
  }
}

async function ended(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return;
  await new Promise((resolve) => {
    child.once("exit", resolve);
    child.kill("SIGKILL");
  });
}
