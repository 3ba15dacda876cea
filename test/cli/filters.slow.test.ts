// Runs the commands that list things with their filters, against a Pi's real API.

import assert from "node:assert/strict";
import test from "node:test";
import { MemoryOffice } from "../support/memory-office.ts";
import { allCommands } from "./command-tree.ts";
import { connectCommands } from "./in-process.ts";

test("every list passes its filters on to the Pi", async (context) => {
  const run = await connectCommands(context, await new MemoryOffice(context).add("lab-pi", "lab"));
  await run("rooms", "add", "Library", "--floor", "2", "--building", "North");
  await run("targets", "set", "Library", "co2", "900");

  assert.match((await run("targets", "--floor", "2")).stdout, /Library +CO₂ +900 ppm/);
  assert.equal((await run("targets", "--room", "lab")).stdout, "Nothing matches your filters.\n");

  const valid = { room: "Library", floor: "2", building: "North", from: "-2h", to: "-1h" };
  for (const [name, { registeredArguments, options }] of allCommands) {
    // These two commands keep reading, so they would never end.
    if (registeredArguments.length > 0 || ["watch", "network report"].includes(name)) continue;

    for (const [filter, value] of Object.entries(valid)) {
      if (!options.some((option) => option.name() === filter)) continue;

      const words = [...name.split(" "), `--${filter}`];
      assert.equal((await run(...words, value)).stderr, "", words.join(" "));
      assert.equal((await run(...words, "nonsense")).code, 1, words.join(" "));
    }
  }
});

test("a Pi is renamed with the same verb as a room", async (context) => {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  const run = await connectCommands(context, pi);

  const { stdout } = await run("pis", "rename", "lab-pi", "workshop-pi");
  await pi.office.run(5_000);

  assert.equal(stdout, "Renamed lab-pi to workshop-pi.\n");
  assert.match((await run("pis", "--room", "lab")).stdout, /workshop-pi/);
});
