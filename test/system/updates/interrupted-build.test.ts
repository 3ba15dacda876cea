// One installation from a clone, during which many things go wrong. The build is the real one.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.ts";
import { CLONE, INSTALL } from "./clone-commands.ts";
import { WAIT_MS_MAX } from "./container.ts";
import { freshPi, paste, selfOf } from "./installed-office.ts";
import { Internet } from "./internet.ts";

const NODE = /^nodejs\.org/;
const NPM_PACKAGE = /\.tgz$/;
const BLAMES_NETWORK = /Check the network/;
/** Makes dpkg stand still when it has unpacked the first 10 MB of a package. */
const STALLING_UNPACKER = `#!/bin/sh
[ "$1" = --fsys-tarfile ] && [ "$(cat /proc/$PPID/comm)" = dpkg ] || exec /usr/bin/dpkg-deb "$@"
/usr/bin/dpkg-deb "$@" | { head -c 10M; touch /tmp/stalled; sleep infinity; }
`;

test("an installation from a clone recovers from each interruption", async (t) => {
  const internet = await Internet.start(t);
  const pi = await freshPi(t, "lab-pi");
  await internet.connect(pi);
  await paste(pi, CLONE);

  const untilSucceeds = (script: string) =>
    until(script, async () => (await pi.attempt(script)).code === 0, WAIT_MS_MAX);
  const untilShown = (text: string) => untilSucceeds(`grep '${text}' /tmp/screen`);

  /** Starts the installer in a terminal. Its keyboard is the pipe /tmp/keys. */
  const startInTerminal = (unit: string) =>
    pi.shell(`cd /home/olivia; rm -f /tmp/keys /tmp/screen; mkfifo /tmp/keys
      systemd-run --unit=${unit} --same-dir -p KillMode=process -p IgnoreSIGPIPE=no \
        sh -c 'exec script -qfc "${INSTALL}" /tmp/screen <>/tmp/keys'`);

  await t.test("it waits for another apt, and explains a failed download of Node.js", async () => {
    internet.fault = { refuses: NODE };
    // apt holds its locks while it waits for an answer.
    await pi.shell("systemd-run --unit=asking sh -c 'sleep infinity | apt-get remove git-man'");
    await untilSucceeds("lslocks --notruncate | grep lock-frontend");

    await startInTerminal("waiting");
    await untilShown("Waiting for another program");
    await pi.shell("systemctl stop asking");

    await untilShown("could not be built");
    assert.match(await pi.shell("cat /tmp/screen"), /--node.*Check the network/s);
  });

  await t.test("it refuses a file that isn't the pinned Node.js", async () => {
    await assert.rejects(paste(pi, `${INSTALL} --node /etc/hosts`), /is not node-v/);
  });

  await t.test("it takes Node.js from a file, and explains a failed npm download", async () => {
    internet.fault = { refuses: NPM_PACKAGE };
    const address = internet.asked.find((url) => NODE.test(url));
    await paste(pi, `curl -fsS -o node.tar.xz https://${address}`);

    const output = await paste(pi, `! ${INSTALL} --node node.tar.xz`);
    assert.doesNotMatch(output, /Downloading https/);
    assert.match(output, BLAMES_NETWORK);
  });

  await t.test("Ctrl-C ends the build", async () => {
    internet.fault = { ignores: NPM_PACKAGE };
    await startInTerminal("cancelled");
    await untilShown("Downloading the npm packages");

    await pi.shell("printf '\\003' >/tmp/keys");
    await untilShown("interrupted");
    await untilSucceeds("! pgrep -u watercooler-build -r R,S,D");
  });

  await t.test("it doesn't blame the network for an error in the sources", async (context) => {
    internet.fault = {};
    await paste(pi, "rm watercooler/src/main.ts");
    context.after(() => paste(pi, "git -C watercooler restore ."));

    const output = await paste(pi, `! ${INSTALL}`);
    assert.match(output, /main\.ts.*could not be built/s);
    assert.doesNotMatch(output, BLAMES_NETWORK);
  });

  await t.test("it continues without its terminal, until the power fails inside dpkg", async () => {
    pi.write("/usr/sbin/dpkg-deb", STALLING_UNPACKER);
    await pi.shell("chmod +x /usr/sbin/dpkg-deb");
    await startInTerminal("dropped");
    await untilShown("Setting up Node.js");
    await pi.shell("systemctl kill --kill-whom=main --signal=KILL dropped");

    await untilSucceeds("test -e /tmp/stalled");
    await pi.cutPower();
    await pi.shell("rm /usr/sbin/dpkg-deb");
    assert.match(await pi.shell("dpkg-query --status watercooler"), /half-installed/);
  });

  await t.test("the next run repairs the installation without building again", async () => {
    assert.match(await paste(pi, INSTALL), /built during the last run.*#setup=/s);
    assert.equal(await pi.shell("dpkg --audit"), "");
  });

  await t.test("after a new commit, the same command updates the Pi", async () => {
    const before = await selfOf(pi);
    await paste(
      pi,
      `cd watercooler && echo 'A new sentence.' >>docs/README.md
      export GIT_COMMITTER_DATE="$(date -R --date '1 minute')"
      git -c user.name=Olivia -c user.email=olivia@example.com commit -am 'Extend the manual'`,
    );
    await paste(pi, INSTALL);

    const after = await selfOf(pi);
    assert.equal(after?.id, before?.id);
    assert.notEqual(after?.version, before?.version);
    assert.match(await (await fetch(`${pi.url}/manual/`)).text(), /A new sentence/);
  });
});
