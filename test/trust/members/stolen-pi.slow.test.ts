import assert from "node:assert/strict";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { addressOf } from "#base/id";
import type { MeshDocument } from "#office/nodes/schemas";
import { identityFromPem } from "#trust/keys/identity";
import { issueCredential, signPermit } from "#trust/members/credential";
import { readMembership } from "#trust/members/membership-file";
import type { MemberDocument } from "#trust/members/schemas";
import { makeCredentials } from "../../mesh/links/link-certificates.ts";
import { MeshMember } from "../../support/mesh-member.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { addPi, agree, cli, joinWith, up } from "../joining-nodes.ts";
import { keyOfCode, TrustedPi } from "../trusted-pi.ts";

const STEP_MS_MAX = 30_000;

async function changeSetting(node: NodeProcess, setting: string): Promise<void> {
  const done = await cli(node, "settings", "set", ...setting.split(" "));
  assert.equal(done.code, 0, done.stderr);
}

function contains(folder: string, text: string): boolean {
  const files = readdirSync(folder).filter((name) => statSync(join(folder, name)).isFile());
  return files.some((name) => readFileSync(join(folder, name)).includes(text));
}

test("a stolen Pi does not come back with the code on its card", async (t) => {
  const open: MeshMember[] = [];
  t.after(async () => {
    for (const member of open) await member.leave();
  });
  const office = RealOffice.empty(t);
  const { root } = office;
  const [a, b] = await office.add(
    { name: "a", peerPorts: [], sensors: [] },
    { name: "b", office: undefined, sensors: [] },
  );
  const { data, meshPort: portA } = a.plan;
  const memberWith = (options: ConstructorParameters<typeof MeshMember>[1]) => {
    const member = new MeshMember(root, options);
    open.push(member);
    return member;
  };
  await up(a);
  const { code } = await addPi(a);
  b.prepare();
  const joined = await joinWith(b, code, portA);
  assert.equal(joined.code, 0, joined.stderr);

  // It has joined, but it has sent nothing yet: people have to see it all the same.
  const unseen = async () =>
    (await a.get<MemberDocument[]>("/v1/members"))?.filter(({ name }) => name === null) ?? [];
  const [hidden] = await unseen();
  const status = (await a.cli("status")).stdout;
  assert.ok(hidden !== undefined && status.includes(hidden.id.slice(-8)), status);
  await up(b);
  await agree([a, b], "a,b");
  assert.deepEqual(await unseen(), []);

  const address = addressOf("127.0.0.1", portA);
  // The thief lets in a node that only listens.
  const stolen = identityFromPem(readFileSync(join(b.plan.data, "identity.pem"), "utf8"));
  const membership = readMembership(b.plan.data);
  assert.ok(stolen.ok && membership.ok && membership.value);
  const friend = makeCredentials();
  // The recovery key stands in for the row of the code, which the card has.
  const thief = new TrustedPi(root, "thief", stolen.value, membership.value.credential);
  const key = keyOfCode(code);
  thief.change([{ key: `join-code/${key.id}`, value: { uses: 1, endsMs: 0 } }]);
  const { credential, replica } = thief;
  const admitter = { office: root.id, signer: stolen.value, credential, replica };
  const permit = signPermit(root.id, key, friend.identity.id, []);
  const issued = issueCredential(admitter, friend.identity.id, permit, 0);
  assert.ok(issued);
  const listener = memberWith({ papers: friend, credential: issued });
  await listener.join(address);
  assert.ok((await unseen()).some(({ id }) => id === friend.identity.id));

  const broker = [
    "mqtt.url mqtt://127.0.0.1:1",
    "mqtt.username office",
    "mqtt.password password-before",
  ];
  for (const setting of broker) await changeSetting(a, setting);
  await agree([a, b], "a,b");
  // Its card is complete.
  const isSaved = () => contains(b.plan.data, "password-before");
  // A node saves the entries of others once a minute, and when it stops, if that is quick enough.
  const isSavedByStop = async () => {
    await b.end("SIGTERM");
    if (isSaved()) return true;
    await up(b);
    await agree([a, b], "a,b");
    return false;
  };
  await until("the password on the card", isSavedByStop, 2 * STEP_MS_MAX);
  await up(b);
  await agree([a, b], "a,b");
  const self = (await b.get<MeshDocument>("/v1/mesh"))?.self ?? "";
  assert.equal((await cli(a, "pi", "remove", self)).code, 0);
  await changeSetting(a, "mqtt.password password-afterwards");
  assert.ok(!contains(b.plan.data, "password-afterwards"), "its own card");
  await until("the old secret is wiped", () => !contains(data, "password-before"), STEP_MS_MAX);
  const isCut = () => listener.party.transport.stats().length === 0;
  await until("the link to the listener is closed", isCut, STEP_MS_MAX);
  await assert.rejects(listener.join(address), /refused: not-member/);
  await until("it was removed", () => !b.isRunning || /was removed/.test(b.log), STEP_MS_MAX);
});
