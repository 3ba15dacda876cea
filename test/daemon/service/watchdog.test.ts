import assert from "node:assert/strict";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import test from "node:test";
import { silentLog } from "#base/log";
import { SECOND_MS } from "#base/time/time";
import { localEndpoint, selfCheck } from "#daemon/service/self-check";
import { ServiceNotifier, Watchdog } from "#daemon/service/service-notifier";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";

const PERIOD_MS = 60 * SECOND_MS;
const ANSWER_MS_MAX = 300;

/**
 * Fakes systemd and the clock. `sent` collects the messages to systemd, and `pass` lets time pass.
 * `check` stands in for the node's self-check, which returns a problem or undefined.
 */
function fakeSystemd(check: () => Promise<string | undefined> = async () => undefined) {
  const clock = new ManualClock();
  const timers = new ManualTimers(clock);
  const sent: string[] = [];
  const supervisor = {
    watchdogMs: PERIOD_MS,
    notify: async (...assignments: readonly string[]) => void sent.push(...assignments),
  };
  const parts = { supervisor, clock, timers, log: silentLog, check, monotonicUs: () => 7n };
  const pass = async (spanMs: number) => {
    timers.advance(spanMs);
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { clock, sent, parts, pass };
}

const countWatchdogMessages = (sent: readonly string[]) =>
  sent.filter((message) => message === "WATCHDOG=1").length;

test("a working node sends three watchdog messages per period", async () => {
  const { sent, parts, pass } = fakeSystemd();
  const watchdog = new Watchdog(parts);
  watchdog.start();
  await pass(PERIOD_MS);
  assert.equal(countWatchdogMessages(sent), 3);

  watchdog.stop();
  await pass(PERIOD_MS);
  assert.equal(countWatchdogMessages(sent), 3, "sent after the stop");
});

test("while the self-check fails, the node sends the reason instead of watchdog messages", async () => {
  let problem: string | undefined = "the API does not answer";
  const { sent, parts, pass } = fakeSystemd(async () => problem);
  new Watchdog(parts).start();
  await pass(PERIOD_MS);
  assert.deepEqual(sent, ["STATUS=Not working: the API does not answer"]);

  problem = undefined;
  await pass(PERIOD_MS / 3);
  assert.deepEqual(sent.slice(1), ["WATCHDOG=1", "STATUS=Running again"]);
});

test("no watchdog message is sent while the self-check hangs", async () => {
  const { sent, parts, pass } = fakeSystemd(() => new Promise(() => {}));
  new Watchdog(parts).start();
  await pass(PERIOD_MS);
  assert.deepEqual(sent, []);
});

test("a watchdog message is skipped after the event loop was blocked", async () => {
  const { clock, sent, parts, pass } = fakeSystemd();
  new Watchdog(parts).start();
  await pass(PERIOD_MS / 3 - 1);

  // Simulate a blocked event loop by advancing the clock without running any timers.
  clock.advance(14 * SECOND_MS);
  await pass(1);
  assert.deepEqual(sent, ["STATUS=Not working: the event loop was blocked for 14 s"]);

  await pass(PERIOD_MS / 3);
  assert.equal(countWatchdogMessages(sent), 1);
});

test("no watchdog messages are sent if systemd doesn't ask for them", async () => {
  const { sent, parts, pass } = fakeSystemd();
  const supervisor = { ...parts.supervisor, watchdogMs: undefined };
  new Watchdog({ ...parts, supervisor }).start();
  await pass(PERIOD_MS);
  assert.deepEqual(sent, []);
});

test("a node that is waiting for a join code says so, and reports as ready after a while", async () => {
  const { sent, parts, pass } = fakeSystemd();
  const service = new ServiceNotifier(parts);
  service.waiting("run: watercooler join CODE");
  await pass(10 * SECOND_MS);
  assert.deepEqual(sent, ["STATUS=run: watercooler join CODE"]);

  await pass(10 * SECOND_MS);
  assert.ok(sent.includes("READY=1"));
  await service.stopping();
});

test("a status is only shortened if systemd would otherwise ignore the message", async () => {
  const { sent, parts } = fakeSystemd();
  const service = new ServiceNotifier(parts);
  const instructions = 'Run "sudo watercooler join --new". '.repeat(30);
  service.waiting(instructions);
  assert.equal(sent.pop(), `STATUS=${instructions}`);

  service.ready("é".repeat(5_000));
  assert.ok(Buffer.byteLength(sent.join("\n")) < 4_096);
  await service.stopping();
});

test("a reload sends its start time, and a status can't contain line breaks", async () => {
  const { sent, parts } = fakeSystemd();
  const service = new ServiceNotifier({ ...parts, monotonicUs: () => 1_234_567n });
  service.reloading();
  assert.deepEqual(sent.slice(0, 2), ["RELOADING=1", "MONOTONIC_USEC=1234567"]);

  service.ready("one\nREADY=0");
  assert.equal(sent.at(-1), "STATUS=one READY=0");

  await service.stopping();
  assert.ok(sent.includes("STOPPING=1"));
});

test("the self-check fails if the store hasn't been asked to write for over 30 seconds", async () => {
  const clock = new ManualClock();
  const parts = { clock, endpoints: [], answerMsMax: ANSWER_MS_MAX };
  clock.advance(31 * SECOND_MS);
  assert.match((await selfCheck({ ...parts, storeAskedMs: () => 0 })) ?? "", /database for 31 s/);
  assert.equal(await selfCheck({ ...parts, storeAskedMs: () => 5 * SECOND_MS }), undefined);
});

test("the self-check accepts any HTTP status, but fails on a timeout or a closed port", async (t) => {
  const clock = new ManualClock();
  const ask = (server: Server, answerMsMax: number) => {
    const { port } = server.address() as AddressInfo;
    const endpoints = localEndpoint("http", "127.0.0.1:0", [`127.0.0.1:${port}`]);
    return selfCheck({ clock, storeAskedMs: () => 0, endpoints, answerMsMax });
  };
  const startServer = async (answer: (status: number) => number | undefined) => {
    const server = createServer((_request, response) => {
      const status = answer(503);
      if (status !== undefined) response.writeHead(status).end();
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    t.after(() => server.close());
    return server;
  };

  const degraded = await startServer((status) => status);
  const mute = await startServer(() => undefined);
  assert.equal(await ask(degraded, 60 * SECOND_MS), undefined);
  assert.match((await ask(mute, ANSWER_MS_MAX)) ?? "", /responding on port \d+ \(no response\)/);

  const { port } = degraded.address() as AddressInfo;
  for (const server of [degraded, mute]) {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
  const endpoints = localEndpoint("http", "0.0.0.0:1", [`192.0.2.7:${port}`]);
  const closed = await selfCheck({ clock, storeAskedMs: () => 0, endpoints, answerMsMax: 5_000 });
  assert.match(closed ?? "", /ECONNREFUSED/);
});

test("the self-check uses the API's address, unless the machine no longer has that address", async () => {
  assert.deepEqual(localEndpoint("http", "[::]:0", ["[fe80::1]:8081"]), [
    { scheme: "http", host: "127.0.0.1", port: 8_081 },
  ]);
  assert.deepEqual(localEndpoint("https", "[fe80::1%eth0]:1", ["[fe80::1]:8443"]), [
    { scheme: "https", host: "fe80::1%eth0", port: 8_443 },
  ]);
  assert.deepEqual(localEndpoint("http", "", []), []);

  const endpoints = localEndpoint("http", "192.0.2.7:80", ["192.0.2.7:80"]);
  const clock = new ManualClock();
  assert.equal(
    await selfCheck({ clock, storeAskedMs: () => 0, endpoints, answerMsMax: ANSWER_MS_MAX }),
    undefined,
  );
});
