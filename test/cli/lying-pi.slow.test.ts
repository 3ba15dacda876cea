import assert from "node:assert/strict";
import test from "node:test";
import { type Lie, lyingPi, TRIALS, tryLies } from "./lying-pi.ts";

/** These take long, and share their code with the others. */
const ONLY_IN_LONG_TEST = /^device (?:move|set|choose|add)|^rooms attic --floor/;
const HEATER_ROW = "GET /v1/changes?key=device%2Fheater";

/** Lies with these answers. */
const answering =
  (answers: Readonly<Record<string, unknown>>): Lie =>
  (request, honest) =>
    answers[request] ?? honest;

test("behind a Pi that lies", async (context) => {
  const pi = await lyingPi(context);
  for (const trial of TRIALS.filter(([line]) => !ONLY_IN_LONG_TEST.test(line))) {
    await context.test(`${trial[0]} signs nothing unseen`, async (one) => {
      one.diagnostic(`${await tryLies(pi, trial, "used fields")} lies`);
    });
  }

  await context.test("a heater does not pass for a sensor that nobody has adopted", async () => {
    const hidden = { [HEATER_ROW]: [], "POST /v1/changes/order": { orders: [] } };
    const renaming = await pi.run("device rename heater Radiator", answering(hidden));
    assert.deepEqual(renaming.signed, []);
    assert.match(renaming.stderr, /settings for device\/heater that nobody signed/);

    const { signed } = await pi.run("pi replace old-pi lab-pi", (request, honest) => {
      if (request !== "GET /v1/members") return honest;
      const [own, old] = honest as [object, { id: string; unadopted: object }];
      const heater = { ...pi.heater, pi: old.id, safe: "on" };
      return [own, { ...old, unadopted: { ...old.unadopted, heater } }];
    });
    const devices = signed.filter(({ key }) => key.startsWith("device/"));
    // With the lowest version, it replaces no device of this id.
    assert.deepEqual(
      devices.map(({ key, version }) => [key, version]),
      [["device/air", 1]],
    );
  });

  await context.test("a false time does not make a link last", async () => {
    for (const time of ["2999-01-01T00:00:00.000Z", "2026-13-45T00:00:00.000Z"]) {
      const lie: Lie = (request, honest) =>
        request === "GET /v1/access" ? { ...Object(honest), time } : honest;
      assert.deepEqual((await pi.run("access add Tom --role use", lie)).signed, []);
    }
  });

  await context.test("a Pi that hides the owner gains no new one", async () => {
    const { signed } = await pi.run("access add Tom --role administrator", (request, honest) => {
      if (request === "POST /v1/changes/order") return { orders: [] };
      return request === "GET /v1/access" ? { ...Object(honest), has_owner: false } : honest;
    });
    assert.deepEqual(
      signed.map(({ key, version }) => [key, version]),
      [["owner", 1]],
    );
  });

  await context.test("an old signed value does not come back", async () => {
    const { answers } = await pi.run("device rename heater Radiator");
    await pi.owner.change(pi.api, [
      { key: "device/heater", value: { ...pi.heater, longest_run: "10min" } },
    ]);
    pi.cache.clear();
    const newer = (await pi.run("device rename heater Radiator")).answers.get(HEATER_ROW);
    const [{ version }] = newer as [{ version: number }];

    const oldRow = answering({ [HEATER_ROW]: answers.get(HEATER_ROW) });
    const setting = await pi.run("device set heater shortest_pause=5min", oldRow);
    assert.deepEqual(setting.signed, []);
    assert.match(setting.stderr, /device\/heater was changed meanwhile/);

    const allOld = answering(Object.fromEntries(answers));
    const [renamed] = (await pi.run("device rename heater Radiator", allOld)).signed;
    assert.ok(renamed && renamed.version < version, "it loses against the newer value");
  });
});
