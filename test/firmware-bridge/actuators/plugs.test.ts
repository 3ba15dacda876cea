import assert from "node:assert/strict";
import test from "node:test";
import { fault } from "#base/problems/fault";
import { settingFault } from "#base/problems/fault-error";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { PlugConfig } from "#firmware-bridge/actuators/plug";
import { tidyAddress } from "#firmware-bridge/actuators/shelly-address";
import { TasmotaActuator } from "#firmware-bridge/actuators/tasmota";
import { textPattern } from "../../support/catalogue-texts.ts";
import { PlugNetwork } from "../../support/fakes/plug-network.ts";
import { FakePlug, type PlugModel, type PlugOptions } from "../../support/fakes/plugs.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { problemPattern } from "../../support/problems.ts";
import { driverFor, MODELS } from "./plug-driver.ts";

const HERE = "192.0.2.50";
const THERE = "192.0.2.51";
const MAC = "a8:03:2a:be:54:dc";
const TIMER_MS = 2 * MINUTE_MS;
const password = "secret";

/** Creates a fake plug and its driver on virtual time. The driver's pauses end immediately. */
function setUp(model: PlugModel, options: PlugOptions = {}) {
  const clock = new ManualClock();
  const nowMs = () => clock.monotonicMs();
  const lan = new PlugNetwork();
  const plug = lan.add(HERE, new FakePlug(model, { ...options, nowMs }));
  const set = (afterMs: number, run: () => void) => {
    clock.advance(afterMs);
    run();
    return () => {};
  };
  const deps = { clock, timers: { set }, request: lan.request, addressOf: lan.addressOf };
  const open = (config: Partial<PlugConfig> = {}) =>
    driverFor(model, { address: HERE, password: options.password, ...config }, deps);
  const addStranger = (strangerOptions: PlugOptions = {}) =>
    lan.add(THERE, new FakePlug(model, { ...strangerOptions, nowMs, mac: "A8032A000099" }));
  return { clock, lan, plug, open, addStranger, driver: open() };
}

for (const model of MODELS) {
  const causeOf = (cause: string) => (model === "tasmota" ? undefined : cause);

  test(`a ${model} plug reports its state, and turns off unless its timer is renewed`, async () => {
    const { clock, plug, driver } = setUp(model, { password });
    await driver.switch("on", TIMER_MS);
    clock.advance(100 * SECOND_MS);
    await driver.switch("on", TIMER_MS);
    clock.advance(30 * SECOND_MS);

    const { state, mac, uptimeMs, timerLeftMs, powerW, cause, warning } = await driver.read();
    assert.deepEqual([state, mac, uptimeMs, timerLeftMs], ["on", MAC, 130_000, 90_000]);
    assert.deepEqual([powerW, cause, warning], [1_200, causeOf("command"), undefined]);
    assert.equal((await driver.read()).energyKwh, 1.5);

    clock.advance(90 * SECOND_MS);
    const ended = await driver.read();
    assert.deepEqual(
      [ended.state, ended.cause, ended.tripped],
      ["off", causeOf("timer"), undefined],
    );

    await driver.switch("on", TIMER_MS);
    await driver.close();
    assert.deepEqual(plug.changes, ["on", "off", "on"], "closing switches nothing");
  });

  test(`a ${model} plug reveals a button press, a lost command and a restart`, async () => {
    const { clock, plug, driver } = setUp(model, { password, restores: false });
    plug.press();
    const pressed = await driver.read();
    assert.deepEqual([pressed.state, pressed.cause], ["on", causeOf("button")]);

    plug.loseCommands = 1;
    await driver.switch("off", 0);
    assert.equal((await driver.read()).state, "on");

    plug.cutPower(3 * SECOND_MS);
    await assert.rejects(
      driver.read(),
      problemPattern("device-unreachable", { address: "192.0.2.50" }),
    );

    clock.advance(5 * SECOND_MS);
    const { state, uptimeMs, cause } = await driver.read();
    assert.deepEqual([state, uptimeMs, cause], ["off", 2_000, causeOf("restart")]);
  });

  test(`a ${model} plug reports an overload until it is switched on again`, async () => {
    const { clock, plug, driver } = setUp(model);
    plug.overload();
    await driver.switch("on", TIMER_MS);
    for (let read = 0; read < 4; read++) {
      clock.advance(5 * SECOND_MS);
      await driver.read();
    }
    const { state, tripped } = await driver.read();
    assert.deepEqual([state, tripped], ["off", "overload"]);

    plug.loadW = 800;
    await driver.switch("on", TIMER_MS);
    assert.equal((await driver.read()).tripped, undefined);

    plug.press();
    assert.equal((await driver.read()).tripped, undefined);
  });

  for (const [safe, other] of [
    ["off", "on"],
    ["on", "off"],
  ] as const) {
    test(`a ${model} plug whose safe state is ${safe} is ${safe} after a power cut`, async () => {
      const { clock, plug, open } = setUp(model, { restores: true });
      const driver = open({ safe });
      assert.equal((await driver.read()).warning, undefined);
      await driver.switch(other, TIMER_MS);
      plug.cutPower();
      clock.advance(10 * SECOND_MS);
      assert.equal(plug.isOn, safe === "on");

      // The setting is stored in flash memory, so it is only written if it differs.
      const { revision } = plug;
      clock.advance(HOUR_MS);
      await driver.read();
      assert.equal(plug.revision, revision);

      plug.powerOn = "last";
      clock.advance(HOUR_MS);
      await driver.read();
      assert.equal(plug.powerOn, safe);
    });
  }

  for (const strangerOptions of [{}, { password: "other" }]) {
    const kind = "password" in strangerOptions ? "a locked" : "an open";
    test(`${kind} ${model} plug that takes over the address gets no command or password`, async () => {
      const { lan, plug, driver, addStranger } = setUp(model, { password });
      const stranger = addStranger(strangerOptions);
      await driver.switch("on", TIMER_MS);

      lan.swap(HERE, THERE);
      await driver.switch("off", 0);
      await driver.switch("on", TIMER_MS);
      assert.equal((await driver.read()).mac, MAC);
      assert.deepEqual(plug.changes, ["on", "off", "on"], "the driver has followed its plug");
      assert.deepEqual(stranger.changes, []);
      assert.deepEqual(stranger.requests, [
        model === "tasmota" ? "/cm?cmnd=Status%200" : "/shelly",
      ]);
    });
  }

  test(`an address swap during a read never returns another ${model} plug's state`, async () => {
    const { lan, driver, addStranger } = setUp(model);
    addStranger();
    await driver.switch("on", TIMER_MS);
    // By the time that `read` returns its promise, the first request has been answered.
    const reading = driver.read();
    lan.swap(HERE, THERE);
    assert.notEqual((await reading.catch(() => undefined))?.state, "off");
  });

  test(`another ${model} plug at the address is refused, even if ours can't be found`, async () => {
    const { lan, driver, open, addStranger } = setUp(model);
    const stranger = addStranger();
    lan.isMapped = false;
    await driver.read();
    lan.swap(HERE, THERE);
    for (const plugDriver of [driver, open({ mac: "A8-03-2A-BE-54-DC" })]) {
      await assert.rejects(plugDriver.switch("on", TIMER_MS), {
        fault: settingFault("device-address-taken", { address: "192.0.2.50" }),
      });
      await assert.rejects(plugDriver.read(), textPattern("diagnoses", "device-address-taken"));
    }
    assert.deepEqual([stranger.changes, stranger.revision], [[], 0]);
  });

  test(`the driver follows a ${model} plug to an unused address, and back`, async () => {
    const { lan, open } = setUp(model, { password });
    const driver = open({ mac: MAC });
    lan.swap(HERE, THERE);
    assert.equal((await driver.read()).mac, MAC);

    lan.swap(HERE, THERE);
    lan.isMapped = false;
    assert.equal((await driver.read()).mac, MAC);
  });

  test(`a wrong password is sent to a ${model} plug only once a minute`, async () => {
    const { clock, plug, open } = setUp(model, { password });
    const driver = open({ password: "wrong" });
    for (const [waitMs, isAsked] of [
      [0, true],
      [59_000, false],
      [1_000, true],
    ] as const) {
      clock.advance(waitMs);
      await assert.rejects(driver.switch("on", TIMER_MS), {
        fault: settingFault("device-password-wrong"),
      });
      assert.equal(plug.requests.splice(0).length > 0, isAsked);
    }

    await assert.rejects(open({ password: undefined }).read(), {
      fault: settingFault("device-password-wrong"),
    });
  });

  test(`a ${model} plug's response is rejected if it only looks like a success`, async () => {
    const { plug, driver, open } = setUp(model);
    await assert.rejects(open({ channel: 3 }).read(), /no relay 3/);
    await assert.rejects(open({ channel: 3 }).switch("on", TIMER_MS), /404|not found|no relay/);

    plug.fault = "redirect";
    await assert.rejects(driver.switch("on", TIMER_MS), /redirects to another address/);

    for (const body of ["<html>", "null", "{}", `{"mac":"${MAC}","gen":2,"result":{}}`]) {
      plug.answer = () => ({ status: 200, headers: {}, body });
      await assert.rejects(driver.read(), /sent an unexpected response/);
    }
  });

  test(`reading a ${model} plug takes two requests, and timer renewals write no settings`, async () => {
    const { plug, driver } = setUp(model);
    await driver.switch("on", TIMER_MS);
    await driver.read();
    const { revision } = plug;
    for (const state of ["on", "off", "on"] as const) await driver.switch(state, TIMER_MS);

    plug.requests.length = 0;
    await driver.read();
    assert.deepEqual([plug.requests.length, plug.revision], [2, revision]);
  });
}

test("a Shelly Plus nonce is reused for an hour, even if other clients hold all the rest", async () => {
  const { clock, plug, driver } = setUp("shelly-plus", { password });
  plug.takeNonces(31);
  for (let minute = 0; minute < 60; minute++) {
    await driver.switch(minute % 2 === 0 ? "on" : "off", TIMER_MS);
    await driver.read();
    clock.advance(MINUTE_MS);
  }
  assert.deepEqual([plug.shelly.nonceCount, plug.shelly.refusals], [32, 0]);

  clock.advance(MINUTE_MS);
  await driver.switch("on", TIMER_MS);
  assert.deepEqual([plug.isOn, plug.shelly.nonceCount, plug.shelly.refusals], [true, 33, 1]);
});

test("a Shelly that redirects to HTTPS is switched, however its address is written", async () => {
  for (const address of [HERE, `http://${HERE}/`, `https://${HERE}/#/`, `${HERE}:443`]) {
    const { clock, plug, open } = setUp("shelly-plus", { password, usesHttps: true });
    const driver = open({ address: tidyAddress(address) });
    await driver.switch("on", TIMER_MS);
    const { state, mac, timerLeftMs } = await driver.read();
    assert.deepEqual([state, mac, timerLeftMs], ["on", MAC, TIMER_MS], address);

    clock.advance(TIMER_MS);
    assert.deepEqual(plug.changes, ["on", "off"], address);
  }
});

test("a Shelly stays in use when someone turns its HTTPS on or off", async () => {
  const { plug, driver } = setUp("shelly-plus", { password });
  for (const usesHttps of [false, true, false]) {
    plug.usesHttps = usesHttps;
    await driver.switch(plug.isOn ? "off" : "on", TIMER_MS);
  }
  assert.deepEqual(plug.changes, ["on", "off", "on"]);
});

test("a Shelly's MAC address is also checked over HTTPS", async () => {
  const { lan, plug, driver, addStranger } = setUp("shelly-plus", { password, usesHttps: true });
  const stranger = addStranger({ usesHttps: true });
  await driver.read();

  lan.swap(HERE, THERE);
  await driver.switch("on", TIMER_MS);
  assert.deepEqual([plug.changes, stranger.requests], [["on"], ["/shelly", "/shelly"]]);
});

test("a Shelly's redirect is refused unless it leads to the same device's HTTPS", async () => {
  for (const [address, location] of [
    [HERE, `https://${THERE}/shelly`],
    [HERE, `https://${HERE}@${THERE}/shelly`],
    [HERE, `http://${HERE}:8080/shelly`],
    [HERE, "/login"],
    [HERE, undefined],
    [`${THERE}:8001`, `https://${THERE}/shelly`],
    // This one also redirects its HTTPS, which must not start a loop.
    [HERE, `https://${HERE}/shelly`],
  ] as const) {
    const { lan, plug, open, addStranger } = setUp("shelly-plus");
    const stranger = addStranger({ usesHttps: true });
    lan.add(address, plug).answer = () => ({ status: 307, headers: { location }, body: "" });

    const switching = open({ address }).switch("on", TIMER_MS);
    await assert.rejects(switching, textPattern("diagnoses", "http-redirect"), location);
    assert.deepEqual(stranger.requests, [], location);
  }
});

test("a Shelly's timer switches it on if its safe state is on", async () => {
  const { clock, plug, open } = setUp("shelly-plus");
  const driver = open({ safe: "on" });
  await driver.switch("on", TIMER_MS);
  clock.advance(HOUR_MS);
  await driver.switch("off", TIMER_MS);
  clock.advance(HOUR_MS);
  assert.deepEqual(plug.changes, ["on", "off", "on"]);
});

test("a Shelly that refuses its power-on state still works, and causes a warning", async () => {
  for (const model of ["shelly1", "shelly-plus"] as const) {
    const { plug, driver } = setUp(model, { restores: true });
    plug.refusesSettings = true;
    await driver.switch("on", TIMER_MS);
    const { state, warning } = await driver.read();
    assert.deepEqual([state, warning], ["on", fault("plug-unsafe-at-start", { state: "off" })]);
  }
});

test("a first-generation Shelly only reports power that it has measured for the relay", async () => {
  const relay = { ison: false, has_timer: false };
  const meter = { power: 800, is_valid: true, timestamp: 0, total: 60_000 };
  for (const [what, more, expected] of [
    ["a plug without a time server", { meters: [meter] }, [800, 1]],
    ["a Shelly 2.5", { relays: [relay, relay], meters: [meter, meter] }, [800, 1]],
    ["a meter that fails its self-check", { meters: [{ ...meter, is_valid: false }] }, []],
    ["a Shelly 2, whose relays share a meter", { relays: [relay, relay], meters: [meter] }, []],
    ["a Shelly 1, which repeats a setting", { meters: [{ power: 800, is_valid: true }] }, []],
  ] as const) {
    const { plug, driver } = setUp("shelly1");
    plug.more = more;
    const { powerW, energyKwh } = await driver.read();
    assert.deepEqual([powerW, energyKwh], [expected[0], expected[1]], what);
  }
});

test("a first-generation Shelly without relays, such as a bulb, says so", async () => {
  const { plug, driver } = setUp("shelly1");
  plug.more = { relays: undefined };
  await assert.rejects(driver.read(), textPattern("diagnoses", "plug-no-relay"));
});

test("a Tasmota's button isn't cut short by a brief timer, and has no limit after removal", async () => {
  const { clock, plug, driver } = setUp("tasmota");
  await driver.switch("on", SECOND_MS);
  await driver.switch("off", 0);
  plug.press();
  assert.equal((await driver.read()).timerLeftMs, TIMER_MS);

  await driver.switch("off", 0);
  assert.ok(driver instanceof TasmotaActuator);
  await driver.removeTimer();
  plug.press();
  clock.advance(HOUR_MS);
  assert.equal(plug.isOn, true);
});

test("a Tasmota whose timer would switch it on gets no timer, and stays off", async () => {
  const { plug, driver } = setUp("tasmota");
  plug.tasmota.powerOnState = 5;
  await assert.rejects(driver.switch("on", TIMER_MS), /PowerOnState 0/);
  assert.deepEqual([plug.changes, plug.tasmota.pulse], [[], 0]);
});

test("a Tasmota with a broken sensor can still be switched", async () => {
  const { plug, driver } = setUp("tasmota");
  const answer = plug.answer.bind(plug);
  plug.answer = (request) => {
    const reply = answer(request);
    return reply && { ...reply, body: reply.body.replace('"Voltage":230', '"Voltage":nan') };
  };

  await driver.switch("on", TIMER_MS);
  assert.equal((await driver.read()).state, "on");
});

test("a Shelly Plus timer isn't reported as expired when the plug's clock is set", async () => {
  const { plug, driver } = setUp("shelly-plus");
  await driver.switch("on", TIMER_MS);
  const answer = plug.answer.bind(plug);
  plug.answer = (request) => {
    const reply = answer(request);
    return reply && { ...reply, body: reply.body.replace(/(?<="timer_started_at":)\d+/, "5") };
  };

  assert.equal((await driver.read()).timerLeftMs, undefined);
});
