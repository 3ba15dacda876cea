// The steps of an administrator with Pis in containers: on the page, and in a terminal.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import type { TestContext } from "node:test";
import { endAfter } from "#api/client/access";
import { keyOfSeed } from "#api/client/keys";
import { DAY_MS } from "#base/time/time";
import { recoverySeed } from "#office/access/shared/recovery-key";
import type { NodeDocument } from "#office/nodes/schemas";
import type { SelfDocument } from "#office/status/schemas";
import { ROOT_KEY_FILE } from "#trust/keys/root-key-file";
import { newJoinCode } from "#trust/members/changes";
import { SECRET_BYTES } from "#trust/members/join-code";
import type { InstallerDocument } from "#trust/members/schemas";
import { KeyHolder, OLIVIA } from "../../support/administrator.ts";
import { until } from "../../support/until.ts";
import { get } from "../hardware/watching.ts";
import { Container, WAIT_MS_MAX } from "./container.ts";

export const KEPT_PACKAGES = "/var/lib/watercooler-update/packages";

/** Boots a Pi with a user who may use sudo, as on Raspberry Pi OS. It ends with the test. */
export async function freshPi(context: TestContext, name: string): Promise<Container> {
  const pi = await Container.boot(name);
  context.after(async () => {
    if ("passed" in context && !context.passed) console.log(await pi.journal());
    await pi.stop();
  });

  pi.write("/etc/sudoers.d/olivia", "olivia ALL=(ALL) NOPASSWD: ALL\n");
  await pi.shell("useradd --create-home --shell /bin/bash olivia");
  return pi;
}

/** Runs a line in that user's shell, and returns its output. Throws if it fails. */
export function paste(pi: Container, line: string | undefined): Promise<string> {
  pi.write("/srv/pasted", line ?? assert.fail("the page shows no line"));
  return pi.shell("runuser --login olivia --command '. /srv/pasted'");
}

/** Undefined while the service does not answer. */
export const selfOf = (pi: Container) => get<SelfDocument>(`${pi.url}/v1/node`);

/** Waits until each of these Pis sees all of them online, with this version. */
export async function untilAllRun(pis: readonly Container[], version: string): Promise<void> {
  const seesAll = async (pi: Container) => {
    const nodes = (await get<NodeDocument[]>(`${pi.url}/v1/nodes`)) ?? [];
    const online = nodes.filter((node) => node.state === "alive" && node.version === version);
    return online.length === pis.length && nodes.length === pis.length;
  };
  const holds = async () => (await Promise.all(pis.map(seesAll))).every(Boolean);
  await until(`all Pis run ${version}`, holds, WAIT_MS_MAX);
}

/** The owner of an office. She sends the same requests as the page. */
export class OfficeOwner extends KeyHolder {
  /** Sets up the office that this Pi has just created. */
  static async of(pi: Container): Promise<OfficeOwner> {
    const seed = recoverySeed(await pi.shell(`cat /var/lib/watercooler/${ROOT_KEY_FILE}`));
    assert.ok(seed.ok);

    const value = { name: OLIVIA.name, key: OLIVIA.key.id };
    await new KeyHolder(keyOfSeed(seed.value)).change(pi.url, [{ key: "owner", value }]);
    return new OfficeOwner(OLIVIA.key);
  }

  /** Returns the answer's document. Throws if the Pi refuses, or does not answer. */
  async ask<Document>(pi: Container, method: "GET" | "POST", path: string, body?: object) {
    return (await (await this.session(pi.url)).send(method, path, body)) as Document;
  }

  installer(pi: Container): Promise<InstallerDocument> {
    return this.ask(pi, "GET", "/v1/installer");
  }

  async joinCode(pi: Container): Promise<string> {
    const session = await this.session(pi.url);
    const limits = { office: session.office, uses: 1, endsMs: await endAfter(session, DAY_MS) };
    const { code, change } = newJoinCode(limits, randomBytes(SECRET_BYTES));

    await this.change(pi.url, [change]);
    return code;
  }
}
