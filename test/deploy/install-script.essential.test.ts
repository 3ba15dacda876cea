import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import test, { type TestContext } from "node:test";
import { inRepository } from "../support/repository.ts";

const SCRIPT = inRepository("deploy/install.sh");
const BUSES = "deploy/deb/root/usr/lib/watercooler/turn-on-buses";
const PACKAGE = "watercooler_0.1.0_arm64.deb";
const INSTALLS = /^env DEBIAN_FRONTEND=noninteractive apt-get install .*--force-confold .* (\S+)$/m;

/** The simulated machine. The script sees it through fake programs. */
interface Machine {
  readonly arch?: string;
  readonly model?: string;
  readonly i2c?: "on" | "off" | "no raspi-config";
  /** The answer of "pinctrl get 4". If it is given, 1-Wire is off. */
  readonly gpio4?: string;
  readonly root?: "root" | "somebody";
  /** The service states that systemctl reports, one per call. The last one repeats. */
  readonly service?: readonly string[];
  /** The service's status text while it waits to join an office. */
  readonly waiting?: string;
  readonly freeMb?: number;
}

interface ScriptResult {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
  /** The commands that would have changed a real machine. */
  readonly done: string;
}

/** Creates the fake programs of such a machine, and puts them first on the path. */
function fakeMachine(context: TestContext, options: Machine) {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-install-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const { arch = "arm64", model = "Raspberry Pi 4 Model B Rev 1.5", i2c = "on" } = options;
  const { root = "root", service = ["active"] } = options;
  const done = join(folder, "done");
  const states = join(folder, "states");
  const program = (name: string, ...lines: readonly string[]) => {
    writeFileSync(join(folder, name), ["#!/bin/sh", ...lines, ""].join("\n"));
    chmodSync(join(folder, name), 0o755);
  };

  writeFileSync(states, `${service.join("\n")}\n`);
  program("dpkg", `echo ${arch}`);
  program("dpkg-deb", `basename "$4" .deb | sed 's/_.*_/ /'`);
  program("head", `printf '${model}\\0'`);
  program("id", `echo ${root === "root" ? 0 : 1000}`);
  program("watercooler", `grep -qx active ${states} && echo "the answer of watercooler $*"`);
  program("sleep");
  for (const name of ["lslocks", "dpkg-query", "timedatectl", "udevadm"]) program(name);
  program("df", `echo ${options.freeMb ?? 9_000}`);
  // The exit code says whether the service is active. Each call uses up one answer, except for the
  // last.
  program(
    "systemctl",
    `[ $1 != show ] || { echo "${options.waiting ?? ""}"; exit; }`,
    `read -r state <${states}`,
    `[ $(wc -l <${states}) = 1 ] || sed -i 1d ${states}`,
    "echo $state",
    "[ $state = active ]",
  );
  program("env", `echo "env $*" >>${done}`);
  program("pinctrl", `echo '${options.gpio4}'`);
  program("dtoverlay", `echo "dtoverlay $*" >>${done}`);
  if (i2c !== "no raspi-config") {
    program(
      "raspi-config",
      `[ "$2" != get_i2c ] || { echo ${i2c === "on" ? 0 : 1}; exit; }`,
      `[ "$2" != get_onewire ] || { echo ${options.gpio4 === undefined ? 0 : 1}; exit; }`,
      `echo "raspi-config $*" >>${done}`,
    );
  }

  const path = `${folder}:${process.env.PATH}`;
  const shell = (...args: readonly string[]): ScriptResult => {
    const { status, stdout, stderr } = spawnSync("/bin/sh", args, {
      encoding: "utf8",
      cwd: folder,
      env: { PATH: path, WATERCOOLER_DATA: join(folder, "data") },
    });
    return { status, stdout, stderr, done: existsSync(done) ? readFileSync(done, "utf8") : "" };
  };
  const run = (...args: readonly string[]) => shell(join(folder, "install.sh"), ...args);
  const turnOnBuses = () => shell(resolve(BUSES), "data", "note");
  writeFileSync(join(folder, "install.sh"), readFileSync(SCRIPT));
  const put = (name: string) => writeFileSync(join(folder, name), "");
  return { folder, run, put, turnOnBuses };
}

function assertStopped({ status, stderr, done }: ScriptResult, expected: RegExp): void {
  assert.equal(status, 1);
  assert.match(stderr, /^install\.sh: [^\n]+\n$/);
  assert.match(stderr, expected);
  assert.equal(done, "", "nothing was changed");
}

test("install.sh installs the newest package next to it, and prints the status", (context) => {
  const { folder, run, put } = fakeMachine(context, {
    service: ["inactive", "activating", "active"],
  });
  for (const name of ["watercooler_0.9.0_arm64.deb", "watercooler_0.10.0_arm64.deb"]) put(name);
  put("watercooler_0.11.0_amd64.deb");

  const { status, stdout, stderr, done } = run();
  assert.equal(status, 0, stderr);
  assert.equal(INSTALLS.exec(done)?.[1], join(folder, "watercooler_0.10.0_arm64.deb"));
  assert.match(stdout, /^Setting up Watercooler on Raspberry Pi 4 .* \(arm64\)\.$/m);
  assert.match(stdout, /^the answer of watercooler status\n$/m);
});

test("install.sh accepts the file name of a package", (context) => {
  const { run, put } = fakeMachine(context, {});
  put(PACKAGE);
  const { status, done } = run(PACKAGE);
  assert.equal(status, 0);
  assert.equal(INSTALLS.exec(done)?.[1], `./${PACKAGE}`);
});

test("the package turns I2C on if it is off, and tolerates a missing raspi-config", (context) => {
  const doneWith = (i2c: NonNullable<Machine["i2c"]>) => {
    const { status, done } = fakeMachine(context, { i2c }).turnOnBuses();
    assert.equal(status, 0);
    return done;
  };
  assert.equal(doneWith("off"), "raspi-config nonint do_i2c 0\n");
  assert.equal(doneWith("on"), "");
  assert.equal(doneWith("no raspi-config"), "");
});

test("the package turns 1-Wire on only on a new Pi whose GPIO4 is free", (context) => {
  const turnsOn = (gpio4: string, ...files: readonly string[]) => {
    const { folder, turnOnBuses, put } = fakeMachine(context, { gpio4 });
    mkdirSync(join(folder, "data"));
    for (const name of files) put(name);
    const { status, done } = turnOnBuses();
    assert.equal(status, 0);
    const isOn = /^raspi-config nonint do_onewire 0\ndtoverlay w1-gpio$/m.test(done);
    assert.equal(existsSync(join(folder, "note")), isOn, "a purge turns off only our own change");
    return isOn;
  };
  const free = " 4: ip    pu | hi // GPIO4 = input";
  assert.ok(turnsOn(free));
  assert.ok(turnsOn(" 4: no    pu | -- // GPIO4 = none"));
  assert.ok(!turnsOn(" 4: ip    pu | lo // GPIO4 = input"), "a sensor pulls it low");
  assert.ok(!turnsOn(" 4: op -- pn | hi // GPIO4 = output"));
  assert.ok(!turnsOn(free, "data/membership.json"), "a device of the office may use it");
});

test("a dry run prints the steps and changes nothing, even without root", (context) => {
  const { run, put } = fakeMachine(context, { root: "somebody" });
  put(PACKAGE);
  const { status, stdout, done } = run("--dry-run");
  assert.equal(status, 0);
  assert.equal(done, "");
  assert.match(stdout, /^Would run: apt-get install .*watercooler_0\.1\.0_arm64\.deb$/m);
  assertStopped(run(), /The installer needs root/);
});

test("install.sh refuses a 32-bit system, with advice that suits the board", (context) => {
  const zero = fakeMachine(context, { arch: "armhf", model: "Raspberry Pi Zero W Rev 1.1" });
  assertStopped(zero.run("--dry-run"), /over the network \(push sensor\) or over USB/);
  const old = fakeMachine(context, { arch: "armhf", model: "Raspberry Pi Zero 2 W Rev 1.0" });
  assertStopped(old.run(), /64-bit Raspberry Pi OS/);
  assertStopped(fakeMachine(context, { arch: "riscv64" }).run(), /only for arm64 and amd64/);
});

test("a missing or incompatible package gives a one-line error", (context) => {
  const { run, put } = fakeMachine(context, {});
  assertStopped(run(), /no watercooler_\*_arm64\.deb next to this script/);
  assertStopped(run("elsewhere_arm64.deb"), /can't be read/);
  put("watercooler_0.1.0_amd64.deb");
  assertStopped(run("watercooler_0.1.0_amd64.deb"), /ends in _arm64\.deb/);
  assertStopped(run("--node", "node.tar.xz"), /only for a build from a clone/);
  assertStopped(run("--dry"), /no option --dry/);
});

test("install.sh reports a full SD card before it unpacks anything", (context) => {
  const { run, put } = fakeMachine(context, { freeMb: 80 });
  put(PACKAGE);
  assertStopped(run(), /SD card has only 80 MB free, but the installation needs 400 MB/);
});

test("install.sh distinguishes a service that waits to join from one that failed", (context) => {
  const waits = fakeMachine(context, {
    service: ["activating"],
    waiting: "This Pi has not joined an office yet",
  });
  waits.put(PACKAGE);
  const waiting = waits.run();
  assert.equal(waiting.status, 0, waiting.stderr);
  assert.match(waiting.stdout, /isn't ready yet\. This Pi has not joined an office yet/);

  const fails = fakeMachine(context, { service: ["activating", "failed"] });
  fails.put(PACKAGE);
  const failed = fails.run();
  assert.equal(failed.status, 1);
  assert.match(
    failed.stderr,
    /failed to start\. To find out why, run: sudo journalctl -u watercooler/,
  );
});

test("install.sh fails if the service keeps restarting", (context) => {
  const { run, put } = fakeMachine(context, { service: ["activating"] });
  put(PACKAGE);

  const { status, stderr } = run();
  assert.equal(status, 1);
  assert.match(stderr, /failed to start/);
});

test("install.sh passes a join code to the service, and deletes the SD card's copy", (context) => {
  const { folder, run, put } = fakeMachine(context, {});
  put(PACKAGE);
  const storedJoinCode = () => readFileSync(join(folder, "data/join-code"), "utf8").trim();

  assert.doesNotMatch(run("--join", "THE-CODE", "--peer", "10.0.0.7").stdout, /THE-CODE/);
  assert.equal(storedJoinCode(), "THE-CODE 10.0.0.7");

  run("--new");
  assert.equal(storedJoinCode(), "new");

  writeFileSync(join(folder, "join-code"), "OF-THE-CARD\n");
  run();
  assert.deepEqual(
    [storedJoinCode(), existsSync(join(folder, "join-code"))],
    ["OF-THE-CARD", false],
  );

  put("data/membership.json");
  assert.match(run("--join", "ANOTHER").stdout, /already belongs to an office/);
  assert.equal(storedJoinCode(), "OF-THE-CARD");
});

test("install.sh doesn't follow symbolic links in the service's data folder", (context) => {
  const { folder, run, put } = fakeMachine(context, {});
  put(PACKAGE);
  for (const name of ["data", "etc"]) mkdirSync(join(folder, name));
  symlinkSync(join(folder, "etc/shadow"), join(folder, "data/join-code.new"));
  symlinkSync(join(folder, "etc"), join(folder, "data/join-code"));
  assert.equal(run("--join", "THE-CODE").status, 0);
  assert.deepEqual(readdirSync(join(folder, "etc")), []);
  assert.equal(readFileSync(join(folder, "data/join-code"), "utf8").trim(), "THE-CODE");
});

const skip =
  spawnSync("shellcheck", ["--version"]).error === undefined ? false : "needs shellcheck";

test("shellcheck finds no problems in the installation scripts", { skip }, () => {
  const maintainerScripts = ["preinst", "postinst", "prerm", "postrm"].map(
    (name) => `files/${name}`,
  );
  const others = ["from-clone.sh", "node.sh", ...maintainerScripts].map(
    (path) => `deploy/deb/${path}`,
  );
  const examples = readdirSync("deploy/sightings").map((name) => `deploy/sightings/${name}`);
  const scripts = [SCRIPT, BUSES, ...others, ...examples];
  const { stdout } = spawnSync("shellcheck", ["-s", "sh", ...scripts], { encoding: "utf8" });
  assert.equal(stdout, "");
});
