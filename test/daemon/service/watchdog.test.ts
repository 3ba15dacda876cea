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

function supervised(check: () => Promise<string | undefined> = async () => undefined) {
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

const alive = (sent: readonly string[]) => sent.filter((one) => one === "WATCHDOG=1").length;

test("a working node reports three times in the watchdog's period", async () => {
  const { sent, parts, pass } = supervised();
  const watchdog = new Watchdog(parts);
  watchdog.start();
  await pass(PERIOD_MS);
  assert.equal(alive(sent), 3);
  watchdog.stop();
  await pass(PERIOD_MS);
  assert.equal(alive(sent), 3, "sent after the stop");
});

test("a failed check sends the reason and no watchdog message, until it passes again", async () => {
  let problem: string | undefined = "the API does not answer";
  const { sent, parts, pass } = supervised(async () => problem);
  new Watchdog(parts).start();
  await pass(PERIOD_MS);
  assert.deepEqual(sent, ["STATUS=Not working: the API does not answer"]);
  problem = undefined;
  await pass(PERIOD_MS / 3);
  assert.deepEqual(sent.slice(1), ["WATCHDOG=1", "STATUS=Running again"]);
});

test("no watchdog message while a check hangs", async () => {
  const { sent, parts, pass } = supervised(() => new Promise(() => {}));
  new Watchdog(parts).start();
  await pass(PERIOD_MS);
  assert.deepEqual(sent, []);
});

test("no watchdog message after the event loop was blocked", async () => {
  const { clock, sent, parts, pass } = supervised();
  new Watchdog(parts).start();
  await pass(PERIOD_MS / 3 - 1);
  // Time passes and no timer runs.
  clock.advance(14 * SECOND_MS);
  await pass(1);
  assert.deepEqual(sent, ["STATUS=Not working: the event loop was blocked for 14 s"]);
  await pass(PERIOD_MS / 3);
  assert.equal(alive(sent), 1);
});

test("no watchdog messages if systemd does not ask for them", async () => {
  const { sent, parts, pass } = supervised();
  const supervisor = { ...parts.supervisor, watchdogMs: undefined };
  new Watchdog({ ...parts, supervisor }).start();
  await pass(PERIOD_MS);
  assert.deepEqual(sent, []);
});

test("a node that waits for approval counts as ready after a while, and shows why it waits", async () => {
  const { sent, parts, pass } = supervised();
  const service = new ServiceNotifier(parts);
  service.waiting("run: watercooler join CODE");
  await pass(10 * SECOND_MS);
  assert.deepEqual(sent, ["STATUS=run: watercooler join CODE"]);
  await pass(10 * SECOND_MS);
  assert.ok(sent.includes("READY=1"));
  await service.stopping();
});

test("a status is only shortened if systemd would otherwise ignore the message", async () => {
  const { sent, parts } = supervised();
  const service = new ServiceNotifier(parts);
  const instructions = 'Run "sudo watercooler join --new". '.repeat(30);
  service.waiting(instructions);
  assert.equal(sent.pop(), `STATUS=${instructions}`);

  service.ready("é".repeat(5_000));
  assert.ok(Buffer.byteLength(sent.join("\n")) < 4_096);
  await service.stopping();
});

test("a reload sends its start time, and a status has one line", async () => {
  const { sent, parts } = supervised();
  const service = new ServiceNotifier({ ...parts, monotonicUs: () => 1_234_567n });
  service.reloading();
  assert.deepEqual(sent.slice(0, 2), ["RELOADING=1", "MONOTONIC_USEC=1234567"]);
  service.ready("one\nREADY=0");
  assert.equal(sent.at(-1), "STATUS=one READY=0");
  await service.stopping();
  assert.ok(sent.includes("STOPPING=1"));
});

test("the self-check finds a store without writes", async () => {
  const clock = new ManualClock();
  const parts = { clock, endpoints: [], answerMsMax: ANSWER_MS_MAX };
  clock.advance(31 * SECOND_MS);
  assert.match((await selfCheck({ ...parts, storeAskedMs: () => 0 })) ?? "", /database for 31 s/);
  assert.equal(await selfCheck({ ...parts, storeAskedMs: () => 5 * SECOND_MS }), undefined);
});

test("the self-check accepts any answer of the API, but no timeout and no closed port", async (t) => {
  const clock = new ManualClock();
  const ask = (server: Server, answerMsMax: number) => {
    const { port } = server.address() as AddressInfo;
    const endpoints = localEndpoint("http", "127.0.0.1:0", [`127.0.0.1:${port}`]);
    return selfCheck({ clock, storeAskedMs: () => 0, endpoints, answerMsMax });
  };
  const served = async (answer: (status: number) => number | undefined) => {
    const server = createServer((_request, response) => {
      const status = answer(503);
      if (status !== undefined) response.writeHead(status).end();
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    t.after(() => server.close());
    return server;
  };
  const degraded = await served((status) => status);
  const mute = await served(() => undefined);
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

test("the self-check uses the address of the API, and skips one that the machine lost", async () => {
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
