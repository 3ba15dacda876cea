import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { SeededRandom } from "#base/random";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { Advertisement } from "#firmware-bridge/bluetooth/advertisement";
import { readingsIn } from "#office/devices/stored-readings";
import { deviceTable } from "#office/devices/tables";
import { addressOf, contact, thermometer } from "#test/support/fakes/radio";
import { bluetoothOffice, shownValues } from "./bluetooth-office.ts";

interface LossyOffice {
  readonly pis: number;
  /** Six in ten are thermometers, three are doors, and one is a window that stays open. */
  readonly senders: number;
  /** Each lasts four minutes: a Pi is killed, and starts again after two. */
  readonly kills: number;
  readonly seed: number;
}

/** The Pis stand in two rows, this many metres apart. */
const SPACING = 8;
/** A contact sends each change this often, within 0.6 s. */
const BURST = [0, 200, 400, 600];
/** A thermometer has a new value this often, and sends it every 5 s. */
const VALUE_MS = 30 * SECOND_MS;

/**
 * Runs an office whose Pis miss from 30 % of the packets, nearby, to all of them. Checks that each
 * value is written about once, that doors which open for a second are seen, and that windows stay
 * open.
 */
export async function checkLossyOffice(t: TestContext, size: LossyOffice): Promise<void> {
  const { office, send } = await bluetoothOffice(t, size.pis, size.seed);
  const random = new SeededRandom(size.seed);
  const { scheduler } = office.world;
  const numbers = (count: number) => [...Array(count).keys()];
  const counts = { values: 0, writes: 0, events: 0, arrived: 0 };
  const [first = assert.fail()] = office.pis;
  /** The Pis that have not yet seen the last opening of each door. */
  const missing = new Map<string, Set<number>>();
  const alive = () => numbers(size.pis).filter((pi) => office.pis[pi]?.host.process);

  const senders = numbers(size.senders).map((number) => {
    const x = (random.next() * size.pis) / 2 - 0.5;
    const y = random.next() * 2 - 0.5;
    const signals = numbers(size.pis).map((pi) => {
      const metres = 1 + SPACING * Math.hypot(x - (pi >> 1), y - (pi % 2));
      return -55 - 25 * Math.log10(metres);
    });
    const arrives = (signal: number) => random.next() < Math.min(0.7, (signal + 95) / 25);
    const noisy = (signal: number) => Math.round(signal + 12 * (random.next() - random.next()));
    const emit = (packet: Advertisement) =>
      send(
        packet,
        signals.map((signal) => (arrives(signal) ? noisy(signal) : undefined)),
      );
    const type = sensorType(number);
    return { id: `sensor-${number}`, mac: addressOf(number), type, emit };
  });

  function every(ms: number, run: () => void): void {
    const again = () => {
      run();
      scheduler.set(ms, again);
    };
    scheduler.set(random.next() * ms, again);
  }

  function watch(pi: number): void {
    const { mesh, self } = office.pis[pi]?.context ?? assert.fail();
    mesh.onEntries((entries) => {
      for (const entry of entries) {
        for (const { sensor, value, ageMs, lateMs = 0 } of readingsIn(entry)) {
          // The others only travel along in a shared entry.
          if (entry.origin === self && ageMs === lateMs) counts.writes++;
          const pis = value === 0 ? missing.get(sensor) : undefined;
          if (pis?.delete(pi) && alive().every((other) => !pis.has(other))) {
            missing.delete(sensor);
            counts.arrived++;
          }
        }
      }
    });
  }

  await first.change(
    senders.map(({ id, mac, type }) => {
      const sends = type === "thermometer" ? "regularly" : "changes";
      const pi = first.host.id;
      return deviceTable.change(id, { platform: "bluetooth", name: id, room: id, pi, mac, sends });
    }),
  );
  let isSettingUp = true;
  for (const { id, mac, type, emit } of senders) {
    const change = (state: "open" | "closed") => {
      counts.values++;
      for (const ms of BURST) scheduler.set(ms, () => emit(contact(mac, state)));
    };
    if (type === "thermometer") {
      let degrees = 15;
      every(5 * SECOND_MS, () => emit(thermometer(mac, degrees)));
      every(VALUE_MS, () => {
        counts.values++;
        degrees = 15 + ((degrees + 0.3) % 15);
      });
      continue;
    }
    every(5 * SECOND_MS, () => isSettingUp && change(type === "door" ? "closed" : "open"));
    if (type === "window") continue;
    every((15 + 30 * random.next()) * SECOND_MS, () => {
      if (isSettingUp) return;
      counts.events++;
      missing.set(id, new Set(alive()));
      change("open");
      scheduler.set(SECOND_MS, () => change("closed"));
      scheduler.set(5 * SECOND_MS, () => missing.delete(id));
    });
  }
  await office.run(MINUTE_MS);
  isSettingUp = false;
  counts.values = 0;
  for (const pi of alive()) watch(pi);

  async function runAndCheck(): Promise<void> {
    for (let step = 0; step < 8; step++) {
      await office.run(15 * SECOND_MS);
      const shown = await shownValues(office.pis[alive()[0] ?? 0] ?? first);
      const lost = senders.filter(({ id, type }) =>
        type === "window" ? shown.get(id) !== false : !shown.has(id),
      );
      assert.equal(lost.map(({ id }) => id).join(), "", `${lost[0]?.id} at ${scheduler.nowMs} ms`);
    }
  }
  for (const round of numbers(size.kills)) {
    const pi = (round * 3) % size.pis;
    office.pis[pi]?.kill();
    await runAndCheck();
    await office.pis[pi]?.start();
    watch(pi);
    await runAndCheck();
  }

  t.diagnostic(JSON.stringify(counts));
  assert.ok(counts.writes <= 1.1 * counts.values, `${counts.writes} for ${counts.values} values`);
  assert.ok(counts.writes >= 0.9 * counts.values, `${counts.writes} for ${counts.values} values`);
  assert.ok(counts.arrived >= 0.99 * counts.events, `${counts.arrived} of ${counts.events} events`);
}

/** Of every ten sensors, six are thermometers, three are on doors and one is on a window. */
function sensorType(number: number) {
  if (number % 10 < 6) return "thermometer";
  return number % 10 < 9 ? "door" : "window";
}
