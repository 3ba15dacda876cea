// Follows "After an administrator has wrecked the office" in `docs/operations.md`.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { newKey } from "#api/client/keys";
import { endingChange } from "#trust/members/changes";
import type { MemberDocument } from "#trust/members/schemas";
import { KeyHolder, OLIVIA } from "../../support/administrator.ts";
import { run } from "../../support/cli-harness.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { addPi, agree, asOwner, joinWith } from "../joining-nodes.ts";

test("a backup brings back an office that an administrator has wrecked", async (t) => {
  const office = RealOffice.empty(t);
  const [a, b] = await office.add({ name: "a" }, { name: "b" });
  await Promise.all([a.up(), b.up()]);
  const eve = new KeyHolder(newKey());
  await office.change([{ key: "owner", value: { name: "Olivia", key: OLIVIA.key.id } }], a);
  await new KeyHolder(OLIVIA.key).change(a.api ?? "", [
    { key: "administrators", value: [{ name: "Eve", key: eve.key.id }] },
    { key: "setting/access.visitors", value: { value: "view" } },
  ]);
  await agree([a, b], "a,b");
  const file = join(office.folder, "a.backup");
  const config = ["--config", `${a.plan.data}.yaml`];
  const saved = await run(["backup", file, ...config, "--node", a.api ?? ""]);
  assert.equal(saved.code, 0, saved.stderr);

  const members = (await b.get<MemberDocument[]>("/v1/members")) ?? [];
  const { id } = members.find(({ name }) => name === "a") ?? assert.fail();
  await eve.change(b.api ?? "", [
    { key: "setting/access.visitors", value: { value: "use" } },
    endingChange("removed-pi", id, eve.key.id),
  ]);
  await until("it was removed", () => /was removed from the office: run/.test(a.log));

  await Promise.all([a.end("SIGTERM"), b.end("SIGTERM")]);
  const restored = await run(["backup", "restore", file, "--force", ...config]);
  assert.equal(restored.code, 0, restored.stderr);
  await a.up();
  for (const words of [
    ["access", "remove", "Eve"],
    ["pi", "remove", "b"],
  ]) {
    const done = await asOwner(a, ...words);
    assert.equal(done.code, 0, done.stderr);
  }
  const { code } = await addPi(a, `--link=${OLIVIA.key.secret}`);
  const joined = await joinWith(b, code, a.plan.meshPort, "--leave");
  assert.equal(joined.code, 0, joined.stderr);
  await b.up();

  await agree([a, b], "a,b");
  assert.equal((await b.get<{ visitors: string }>("/v1/access"))?.visitors, "view");
  await assert.rejects(eve.change(b.api ?? "", [endingChange("removed-pi", id, eve.key.id)]));
});
