import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { parse } from "yaml";
import { checkConfig } from "#config/check";
import { cardMaker, EXAMPLE_TABLE, JOIN_CODE } from "./card-maker.ts";

interface UserData {
  readonly hostname: string;
  readonly timezone: string;
  readonly user: { readonly name: string; readonly ssh_authorized_keys: string[] };
  readonly write_files: readonly {
    readonly path: string;
    readonly permissions: string;
    readonly content: string;
  }[];
  readonly runcmd: readonly (readonly string[])[];
}

function userDataIn(folder: string): UserData {
  const text = readFileSync(join(folder, "user-data"), "utf8");
  assert.match(text, /^#cloud-config\n/, "cloud-init needs this first line");
  return parse(text) as UserData;
}

test("each row produces an SD card with the Pi's name, room and join code", async (context) => {
  const { out, make } = cardMaker(context);
  const made = make(EXAMPLE_TABLE, "--peer", "10.0.0.1:7946");
  assert.equal(made.status, 0, made.stderr);
  assert.deepEqual(readdirSync(out), ["hall-pi", "kitchen-pi", "meeting-room-pi"]);

  for (const [name, room] of [
    ["hall-pi", "hall"],
    ["kitchen-pi", "kitchen"],
    ["meeting-room-pi", "meeting-room"],
  ] as const) {
    const { hostname, write_files: files, runcmd, user } = userDataIn(join(out, name));
    assert.equal(hostname, name);
    assert.equal(user.name, "pi");

    const [{ path, content } = { path: "", content: "" }] = files;
    assert.equal(path, "/etc/watercooler/watercooler.yaml");
    const checked = await checkConfig(path, content);
    assert.ok(checked.ok, JSON.stringify(checked));
    assert.deepEqual(checked.value.node, { name, room });
    assert.deepEqual(checked.value.mesh, { peers: ["10.0.0.1:7946"] });

    assert.equal(readFileSync(join(out, name, "watercooler/join-code"), "utf8"), `${JOIN_CODE}\n`);
    assert.ok(!readFileSync(join(out, name, "user-data"), "utf8").includes(JOIN_CODE));

    const [ssh, [shell, script = "", deb = ""] = []] = runcmd;
    assert.deepEqual(ssh, ["systemctl", "enable", "--now", "ssh"]);
    assert.equal(shell, "sh");
    for (const file of [script, deb]) {
      assert.ok(existsSync(join(out, name, file.replace("/boot/firmware/", ""))), file);
    }

    const meta = parse(readFileSync(join(out, name, "meta-data"), "utf8")) as object;
    assert.deepEqual(meta, { "instance-id": `watercooler-${name}`, "local-hostname": name });
  }
});

test("special characters in the Wi-Fi settings and the SSH key are preserved", (context) => {
  const { put, out, make } = cardMaker(context);
  const key = "ssh-ed25519 AAAAC3Nz ana@desk";
  const password = " \"p:a#s\\s' é";
  const made = make(
    put("table.csv", '\uFEFFname;room\r\n"lab-pi";"lab"\r\n\r\n'),
    ...["--ssh-key", put("id.pub", `${key}\n`), "--user", "ana", "--country", "PT"],
    ...["--wifi", "Office: 1", "--wifi-password", put("wifi", `${password}\n`)],
  );
  assert.equal(made.status, 0, made.stderr);

  const { user, write_files: files } = userDataIn(join(out, "lab-pi"));
  assert.equal(user.name, "ana");
  assert.deepEqual(user.ssh_authorized_keys, [key]);

  const network = parse(readFileSync(join(out, "lab-pi/network-config"), "utf8")) as {
    network: { version: number; wifis: { wlan0: Record<string, unknown> } };
  };
  assert.equal(network.network.version, 2);
  const { wlan0 } = network.network.wifis;
  assert.deepEqual(wlan0["access-points"], { "Office: 1": { password } });
  assert.equal(wlan0["regulatory-domain"], "PT");

  const keyfile = files.find(({ path }) => path.endsWith(".nmconnection")) ?? assert.fail();
  const lines = keyfile.content.split("\n");
  assert.equal(keyfile.permissions, "0600");
  assert.ok(lines.includes("ssid=79;102;102;105;99;101;58;32;49;"));
  assert.ok(lines.includes("psk=\\s\"p:a#s\\\\s'\\sé"));
});

test("Wi-Fi, which is off in Raspberry Pi OS, is turned on before the installation", (context) => {
  const { put, out, make } = cardMaker(context);
  const wifi = ["--wifi", "Office", "--wifi-password", put("wifi", "password\n")];
  const made = make(EXAMPLE_TABLE, ...wifi, "--country", "NO");
  assert.equal(made.status, 0, made.stderr);

  const [, country, ...later] = userDataIn(join(out, "hall-pi")).runcmd;
  assert.deepEqual(country, ["raspi-config", "nonint", "do_wifi_country", "NO"]);
  assert.deepEqual(
    later.map(([program]) => program),
    ["nm-online", "sh"],
  );

  for (const code of ["UK", "EU", "XX"]) {
    const { status, stderr } = make(EXAMPLE_TABLE, ...wifi, "--country", code);
    assert.equal(status, 1, code);
    assert.match(stderr, /not an ISO 3166 country code/);
  }
});

test("the Pis get this computer's time zone, unless another one is chosen", (context) => {
  const { out, make } = cardMaker(context);
  const zoneWith = (...args: readonly string[]) => {
    assert.equal(make(EXAMPLE_TABLE, ...args).status, 0);
    return userDataIn(join(out, "hall-pi")).timezone;
  };

  assert.equal(zoneWith(), "Europe/Berlin");
  assert.equal(zoneWith("--time-zone", "america/new_york"), "America/New_York");
  assert.equal(zoneWith("--time-zone", "Asia/Calcutta"), "Asia/Kolkata");
});

const CACHE = process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache");
const CLOUD_INIT = join(CACHE, "watercooler-cloud-init");
const skip =
  !existsSync(CLOUD_INIT) && "needs cloud-init: run scripts/testing/unpack-cloud-init.sh";

/** The output of `cloud-init schema` for a file. */
function checkSchema(file: string, type: "cloud-config" | "network-config"): string {
  const args = [join(CLOUD_INIT, "usr/bin/cloud-init"), "schema", "-t", type, "-c", file];
  const env = { PYTHONPATH: join(CLOUD_INIT, "usr/lib/python3/dist-packages") };
  const { stdout, stderr } = spawnSync("/usr/bin/python3", args, { env, encoding: "utf8" });
  return stdout + stderr;
}

test("the generated files pass cloud-init's schema check", { skip }, (context) => {
  const { put, out, make } = cardMaker(context);
  // Without Wi-Fi, because cloud-init leaves that part to netplan.
  const made = make(EXAMPLE_TABLE, "--peer", "10.0.0.1:7946");
  assert.equal(made.status, 0, made.stderr);

  const userData = join(out, "hall-pi/user-data");
  assert.match(checkSchema(userData, "cloud-config"), /^Valid schema/m);
  assert.match(
    checkSchema(join(out, "hall-pi/network-config"), "network-config"),
    /^Valid schema/m,
  );

  const unknownKey = put("wrong", `${readFileSync(userData, "utf8")}enable_ssh: true\n`);
  assert.match(checkSchema(unknownKey, "cloud-config"), /'enable_ssh' was unexpected/);
});

test("an invalid table or option gives a one-line error, and nothing is written", (context) => {
  const { put, out, make } = cardMaker(context);
  const mistakes: readonly (readonly [text: string, expected: RegExp])[] = [
    ["room\nlab\n", /The first line must be "name,room"/],
    ["name,rom\n", /The first line/],
    ["name,room\n", /no rows/],
    ["name\nlab\n\nlab\n", /table\.csv:4: "lab" is already used on line 2\./],
    ["name\nLab Pi\n", /table\.csv:2: "Lab Pi" is not a valid host name/],
    ["name,room\nlab,The Lab\n", /table\.csv:2: "The Lab" is not a valid room name/],
    ["name\nlab,1,2\n", /table\.csv:2: This row has more cells/],
  ];
  for (const [text, expected] of mistakes) {
    const { status, stderr } = make(put("table.csv", text));
    assert.equal(status, 1, text);
    assert.match(stderr, /^make-cards: [^\n]+\n$/);
    assert.match(stderr, expected);
  }

  const table = put("table.csv", "name\nlab\n");
  const wrong: readonly (readonly [args: readonly string[], expected: RegExp])[] = [
    [["--join", "01234"], /eight groups of five/],
    [["--deb", "watercooler_0.1.0_amd64.deb"], /_arm64\.deb/],
    [["--wifi", "Office"], /needs --wifi-password FILE/],
    [["--ssh-key", put("key", "-----BEGIN")], /\.pub/],
    [["--ssh-key", "/nonexistent"], /can't be read \(ENOENT\)/],
    [["--user", "root"], /can't be the user/],
    [["--time-zone", "Berlin"], /time zone is unknown/],
    [["--time-zone", "+01:00"], /time zone is unknown/],
    [["--wlan", "x"], /--wlan.*See --help/],
  ];
  for (const [args, expected] of wrong) {
    const { status, stderr } = make(table, ...args);
    assert.equal(status, 1, args.join(" "));
    assert.match(stderr, /^make-cards: [^\n]+\n$/);
    assert.match(stderr, expected);
  }
  assert.equal(existsSync(out), false);
});
