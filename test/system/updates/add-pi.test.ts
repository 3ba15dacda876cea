// Tests an office without a release server, in which Pis download the package from each other.

import assert from "node:assert/strict";
import test from "node:test";
import { packageLine } from "#trust/members/shared/install-line";
import { until } from "../../support/until.ts";
import { type Container, FILES } from "./container.ts";
import {
  Administrator,
  freshPi,
  KEPT_PACKAGES,
  paste,
  selfOf,
  untilAllRun,
} from "./installed-office.ts";
import { variant } from "./releases.ts";

/** These versions have the format of a build from a Git clone. */
const OLDER = "1.0.0+202701010000";
const NEWER = "1.0.0+202701020000";

async function installFile(pi: Container, version: string): Promise<void> {
  const file = pi.copy(await variant(FILES, version));
  await paste(pi, `sudo sh ${pi.copy("deploy/install.sh")} ${file}`);
}

test("a new Pi downloads the package from a running Pi", async (t) => {
  const first = await freshPi(t, "lab-pi");
  const second = await freshPi(t, "kitchen-pi");
  await installFile(first, OLDER);
  const olivia = await Administrator.of(first);
  const line = packageLine(await olivia.installer(first), await olivia.joinCode(first));

  await t.test(
    "a download that doesn't match the hash in the install command isn't installed",
    async () => {
      const fakeCurl = 'while [ "$1" != -fo ]; do shift; done; echo other >"$2"';
      second.write("/usr/local/bin/curl", `#!/bin/sh\n${fakeCurl}\n`);
      await second.shell("chmod +x /usr/local/bin/curl");

      await assert.rejects(paste(second, line), /did NOT match/);
      await second.shell("rm /usr/local/bin/curl; test ! -e /var/lib/watercooler");
    },
  );

  await t.test(
    "a second Pi joins with the install command, and needs no git, compiler or repository",
    async () => {
      const tools = "for tool in git cc g++ make node npm; do command -v $tool || true; done";
      assert.equal(await second.shell(tools), "");

      assert.doesNotMatch(await paste(second, line), /#setup=/);
      await untilAllRun([first, second], OLDER);
      assert.equal(await second.shell(`${tools}; find /tmp /var/tmp /home -name '*.deb'`), "");
    },
  );

  await t.test("the second Pi can pass the same file on", async () => {
    const [fromFirst, fromSecond] = await Promise.all([
      olivia.installer(first),
      olivia.installer(second),
    ]);
    assert.deepEqual(fromSecond.file, { ...fromFirst.file, origin: second.url });
  });

  await t.test(
    "the install command without a join code updates a Pi, which keeps its key",
    async () => {
      const { id } = (await selfOf(second)) ?? assert.fail();
      await installFile(first, NEWER);

      await paste(second, packageLine(await olivia.installer(first)));
      await untilAllRun([first, second], NEWER);
      assert.equal((await selfOf(second))?.id, id);
      assert.equal(
        await second.shell(`ls ${KEPT_PACKAGES}`),
        `watercooler_${OLDER}_amd64.deb\nwatercooler_${NEWER}_amd64.deb\n`,
      );
    },
  );

  await t.test(
    "a removed Pi can rejoin with a new install command, and gets a new identity",
    async () => {
      const { id } = (await selfOf(second)) ?? assert.fail();
      await first.shell("watercooler pis remove kitchen-pi");
      const knows = async () =>
        (await second.shell("watercooler status 2>&1 || true")).includes("has been removed");
      await until("the Pi knows of its removal", knows);

      await paste(second, packageLine(await olivia.installer(first), await olivia.joinCode(first)));
      await untilAllRun([first, second], NEWER);
      assert.notEqual((await selfOf(second))?.id, id);
    },
  );
});
