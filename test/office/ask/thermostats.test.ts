import assert from "node:assert/strict";
import test from "node:test";
import type { AnswerDocument } from "#office/ask/schemas";
import { MemoryOffice } from "../../support/memory-office.ts";

test("answers about a target say until when it lasts, and what the thermostat does", async (context) => {
  const outputs = "outputs: [{ name: heater, kind: heating, platform: simulated_switch }]";
  // It is Monday 8:00.
  const pi = await new MemoryOffice(context).add("lab-0", "lab", outputs);
  pi.measure(21);
  const ask = async (question: string) =>
    (await pi.call<AnswerDocument>(`GET /v1/ask?q=${encodeURIComponent(question)}`)).answer;
  const set = (body: object) => pi.call("PUT /v1/thermostats/lab", body);

  assert.match(await ask("target in the lab"), /no target for lab\. Thermostat: Off\./);
  assert.match(await ask("set the lab to 22"), /\nIt lasts until midnight\. .* lab usual 22$/);
  await set({ usual: 21 });
  assert.equal(
    await ask("target in the lab"),
    "Lab: the usual target is 21 degrees. Thermostat: 21 degrees for working hours until 18:00. " +
      "Now: 21 degrees.",
  );
  await pi.call("PUT /v1/targets/lab/temperature", { value: 22 });
  assert.match(await ask("target in the lab"), /target is 22 degrees, set by .* until midnight/);
  await set({ preset: "schedule" });
  await pi.setOffice({ week: { monday: "closed" } });
  assert.match(await ask("target in the lab"), /Thermostat: Saving until Tuesday 8:00\./);
  assert.match(await ask("qual é o alvo do lab"), /habitual .* A poupar até terça-feira 8:00\./);
  assert.match(await ask("põe o lab a 22"), /\nVale até à meia-noite\./);
  await set({ mode: "off" });
  assert.match(await ask("set the lab to 22"), /\nThe thermostat is off\. .* lab mode heat$/);
  assert.match(await ask("põe o lab a 22"), /\nO termóstato está desligado\./);
});

test("a visitor may do what the answers about the AC offer", async (context) => {
  const outputs = ["cooling", "heating"].map((kind) => ({
    name: `${kind}-1`,
    kind,
    platform: "simulated_switch",
  }));
  const pi = await new MemoryOffice(context).add("lab-0", "lab", JSON.stringify({ outputs }));
  pi.measure(27);
  pi.measure(27, { room: "hall", sensor: "hall" });
  const visitor = { ip: "192.0.2.50" };
  const ask = (question: string) =>
    pi.call<AnswerDocument>(`GET /v1/ask?q=${encodeURIComponent(question)}`, undefined, visitor);
  const follow = async (question: string) => {
    const { thermostat, target, answer } = await ask(question);
    const { room, ...wish } = thermostat ?? assert.fail(answer);
    await pi.call(`PUT /v1/thermostats/${room}`, wish, visitor);
    return [wish.mode, wish.preset, target?.value].filter(Boolean).join(" ");
  };

  assert.equal(await follow("turn the AC on"), "cool");
  assert.equal(await follow("turn the heating on"), "auto");
  for (const question of [
    "cool the lab to 23",
    "set the AC to 23",
    "arrefece o lab para 23 graus",
  ]) {
    assert.equal(await follow(question), "cool 23");
    assert.equal(await follow("turn off the AC in the lab"), "off");
  }
  assert.equal((await ask("cool the hall to 23")).answer, "I know of no cooling in hall.");
  assert.match((await ask("should I turn the AC on in the lab")).answer, /^Yes\. Lab: 27/);
  assert.match((await ask("turn the AC on for 2 hours")).answer, /as an administrator/);

  await pi.setOffice({ week: { monday: "closed" } });
  assert.equal(await follow("turn the AC on"), "cool usual");
  await pi.setOffice({ access: { visitors: "view" } });
  assert.match((await ask("turn the AC off")).answer, /You need permission/);
});
