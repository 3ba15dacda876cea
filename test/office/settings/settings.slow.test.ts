import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import type { SettingsDocument } from "#office/settings/schemas";
import { READY_RULES } from "#office/settings/shared/ready-rules";
import { PROGRAM } from "../../support/cli-harness.ts";
import { PROTECTIVE } from "../../support/default-rules.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";

const shown = (node: NodeProcess) => node.get<SettingsDocument>("/v1/settings");

test("settings that are nested deeply are refused at once", async (context) => {
  const [node] = await RealOffice.empty(context).add({ name: "pi" });
  await node.up();
  const deep = `${'{"a":'.repeat(8_000)}1${"}".repeat(8_000)}`;
  const headers = { "content-type": "application/json" };
  const body = `{"rules":{"deep":${deep}}}`;
  const reply = await node.ask("/v1/settings", { method: "PATCH", headers, body });
  assert.equal(reply?.status, 422, await reply?.text());
});

test("two Pis merge concurrent changes, import 500 rules, and wipe a replaced secret", async (context) => {
  const office = await RealOffice.start(context, ["lab", "hall"]);
  const [lab, hall] = office.nodes as [NodeProcess, NodeProcess];
  await Promise.all([
    lab.setOffice({ presence: { away_after: "5min" }, occupancy: { reset: "05:00" } }),
    hall.setOffice({ occupancy: { half_life: "1min" } }),
  ]);
  await office.agreed();
  assert.deepEqual((await shown(lab))?.values, {
    rules: { ...PROTECTIVE, stuffy: READY_RULES.stuffy },
    occupancy: { half_life: "1min", reset: "05:00" },
    presence: { away_after: "5min" },
  });

  const file = join(office.folder, "office.yaml");
  const secret = join(office.folder, "secret");
  const rules = Array.from(
    { length: 500 },
    (_, index) =>
      `- { kind: temperature, room: r${index}, below: 20, while: occupied, switch: light }\n`,
  );
  writeFileSync(secret, "first-hush\n");
  const mqtt = `mqtt: { username: pi, password_file: ${secret} }`;
  writeFileSync(file, `${mqtt}\nrules:\n${rules.join("")}`);

  const startMs = performance.now();
  const imported = await lab.cli("settings", "import", file);
  context.diagnostic(`500 rules imported in ${Math.round(performance.now() - startMs)} ms`);
  assert.match(imported.stdout, /^set mqtt\.password$/m, imported.stderr);

  writeFileSync(file, `rules:\n${rules.join("")}`);
  assert.equal((await lab.cli("settings", "import", file)).stdout, "There is nothing to change.\n");

  writeFileSync(file, `rules:\n${rules.join("").replaceAll("20", "21")}- { kind: smell }\n`);
  assert.match((await lab.cli("settings", "import", file)).stderr, /can't be "smell"/);
  assert.doesNotMatch(JSON.stringify((await shown(lab))?.values), /"below":21/, "all or nothing");
  await office.agreed();
  assert.equal(
    Object.keys((await shown(hall))?.values.rules ?? {}).length,
    500 + Object.keys(PROTECTIVE).length,
  );

  const hasSecret = ({ plan: { data } }: NodeProcess) =>
    readdirSync(data)
      .filter((name) => name.startsWith("state.db"))
      .some((name) => readFileSync(join(data, name)).includes("first-hush"));
  await hall.end("SIGTERM");
  await hall.up();
  await office.agreed();
  assert.ok(hasSecret(lab));

  await hall.setOffice({ mqtt: { password: "second-hush" } });
  await until("no file has the old secret", () => !hasSecret(lab) && !hasSecret(hall));
  await office.agreed();
  assert.deepEqual((await shown(lab))?.values.mqtt, { password: "(set)", username: "pi" });

  writeFileSync(file, rules.join(""));
  assert.match((await lab.cli("settings", "import", file)).stderr, /must contain settings/);

  writeFileSync(file, "mqtt:\n  password: third #hush\n");
  assert.match(
    (await lab.cli("settings", "import", file)).stderr,
    /yaml:2: .* is read as a comment/,
  );
});

test("the editor only gets the settings file, and saving invalid text deletes no settings", async (context) => {
  const office = RealOffice.empty(context);
  const [node] = await office.add({ name: "pi" });
  await node.up();
  const token = await node.createToken();

  const editor = join(office.folder, "editor.sh");
  writeFileSync(editor, 'test $# = 1 && echo "$TEXT" > "$1"\n');
  // `script` gives the command a terminal.
  const command = `"${process.execPath}" "${PROGRAM}" settings edit --node ${node.api}`;
  const save = (TEXT: string) => {
    const env = {
      PATH: process.env.PATH,
      EDITOR: `sh "${editor}"`,
      TEXT,
      TMPDIR: office.folder,
      ...token.env,
    };
    return spawnSync("script", ["-qec", command, "/dev/null"], { env, encoding: "utf8" }).stdout;
  };

  assert.match(save("presence: { away_after: 7min }"), /Saved your changes to .*presence/);

  const [, draft = ""] = /kept in (\S+).*must contain settings/s.exec(save("oops")) ?? [];
  assert.equal(readFileSync(draft, "utf8"), "oops\n");
  assert.deepEqual((await shown(node))?.values, { presence: { away_after: "7min" } });
});

test("the editor keeps what someone else has saved while it was open", async (context) => {
  const office = RealOffice.empty(context);
  const [node] = await office.add({ name: "pi" });
  await node.up();
  const token = await node.createToken();
  await node.send("PATCH", "/v1/settings", { week: { holidays: ["01-01", "05-01"] } });

  const settings = `"${process.execPath}" "${PROGRAM}" settings --node ${node.api}`;
  const editor = join(office.folder, "editor.sh");
  writeFileSync(editor, `${settings} set $THEIRS && echo "$MINE" > "$1"\n`);
  const race = (THEIRS: string, MINE: string) => {
    const { PATH } = process.env;
    const env = {
      PATH,
      EDITOR: `sh "${editor}"`,
      THEIRS,
      MINE,
      TMPDIR: office.folder,
      ...token.env,
    };
    return spawnSync("script", ["-qec", `${settings} edit`, "/dev/null"], {
      env,
      encoding: "utf8",
    });
  };

  race("week.holidays [05-01, 12-25]", "week: { holidays: [01-01, 05-01, 12-26] }");
  const holidays = ["05-01", "12-25", "12-26"];
  assert.deepEqual((await shown(node))?.values, { week: { holidays } });

  const { stdout } = race("week.saturday 09:00-12:00", "week: { saturday: 10:00-13:00 }");
  assert.match(stdout, /kept in .*someone else has changed week\.saturday/s);
  assert.deepEqual((await shown(node))?.values, { week: { holidays, saturday: "09:00-12:00" } });
});
