// Gives the discovery messages of all models to our drivers. The models' own descriptions of their
// values ("exposes") say what is right. Each result begins with "right", "missed" or "WRONG".

import * as v from "valibot";
import type { ClimateJob } from "#firmware-bridge/actuators/driver";
import { mqttClimate } from "#firmware-bridge/mqtt/climate";
import { MqttDiscovery } from "#firmware-bridge/mqtt/discovery";
import { offersOf } from "#firmware-bridge/mqtt/offers";
import { MqttValve } from "#firmware-bridge/mqtt/valve";
import { VALVE_MODELS } from "#firmware-bridge/mqtt/valve-models";
import { FakeBroker } from "#test/support/fakes/broker";
import { allModels, convert, type Expose, type Model, type State } from "./models.ts";

/** The topic or key of a message that a driver has sent, and its value. */
type Sent = [string, number | string];
type ValveSettings = ConstructorParameters<typeof MqttValve>[0];
type CoolerSettings = Parameters<typeof mqttClimate>[0];
type Order =
  | { readonly mode: string; readonly job: ClimateJob; readonly degC: number }
  | { readonly mode: "off"; readonly job?: never; readonly degC?: never };

/** The settings that are offered for a valve or an air conditioner. */
const entitySchema = v.looseObject({
  name: v.string(),
  discovery_id: v.string(),
  entity: v.string(),
});

const TOPIC = "zigbee2mqtt/device";
const UNEXPLAINED = "WRONG: missed, and nothing explains it";
/** These are known to open fully in "heat". If the checker can't see that, it is blind. */
const OPEN_IN_HEAT = ["TS0601_thermostat", "TRV601", "TRV602Z", "SPZB0001"];
/** Every thermostat takes this one, in °C. */
const SETPOINT = 20;
/** Eurotronic's attribute 0x4008, and its bit for boost. */
const EUROTRONIC_FLAGS = /"16392":\{"value":(\d+)/;
const EUROTRONIC_BOOST = 0x04;
/** The values of the attribute SystemMode in the Zigbee Cluster Library. */
const SYSTEM_MODES: Record<string, number> = { off: 0, cool: 3, heat: 4 };
/** A unit starts at 20 to 26 °C, so the last two orders cross the other end of a range. */
const ORDERS: readonly Order[] = [
  { mode: "cool", job: "cooling", degC: 24 },
  { mode: "off" },
  { mode: "heat", job: "heating", degC: 25 },
  { mode: "cool", job: "cooling", degC: 22 },
];
const EXAMPLES_MAX = 8;

const partsOf = (exposes: readonly Expose[]) => exposes.flatMap((one) => one.features ?? one);
const named = (exposes: readonly Expose[], ...names: string[]) =>
  exposes.filter(({ name = "" }) => names.includes(name));
const climateOf = ({ exposes }: Model) => exposes.find(({ type }) => type === "climate");
const isValve = ({ model, vendor, description }: Model) =>
  /radiator|valve|trv|\bally\b|eurotronic/i.test(`${model} ${vendor} ${description}`);

/** A broker that has the model's messages, and one Pi's discovery. Its clock stands still. */
async function announced({ messages }: Model) {
  const broker = new FakeBroker();
  const deps = {
    openBroker: broker.opener({ host: { process: 1 } }),
    clock: { monotonicMs: () => 0, wallMs: () => 0 },
    timers: { set: () => () => {} },
  };
  const discovery = MqttDiscovery.follow(deps, {});
  await discovery.connect();
  for (const { topic, payload } of messages) broker.publish(topic, payload);
  await discovery.connect();

  const topics = new Set<string>(
    messages.map(({ payload }) => JSON.parse(payload).state_topic ?? TOPIC),
  );
  const report = (state: State) => {
    for (const topic of topics.add(TOPIC)) broker.publish(topic, state);
  };
  const found = () => [...discovery.devices.values()].flatMap((device) => offersOf(device));
  const offers = (platform: string) =>
    found()
      .filter((one) => "settings" in one)
      .filter(({ settings }) => "platform" in settings && settings.platform === platform);
  const notes = () => found().flatMap(({ what }) => (typeof what === "string" ? [] : what.text));
  return { broker, deps, report, offers, notes };
}

/** The known reasons why a value of a model is not offered. */
function whyMissed(model: Model, wanted: readonly Expose[]) {
  const { exposes, messages } = model;
  const hasPower = exposes.some(({ unit }) => unit === "W");
  const isAnnounced = ({ property }: Expose) =>
    messages.some(({ payload }) => payload.includes(property));
  const hasClass = ({ property }: Expose) =>
    messages.some(
      ({ topic, payload }) => topic.includes(`/${property}/`) && /device_class/.test(payload),
    );
  if (!wanted.some(isAnnounced)) return "missed: Zigbee2MQTT does not announce it";
  if (wanted.every(({ category }) => category)) return "missed: it describes the device itself";
  if (wanted.every(({ access }) => access & 2)) return "missed: it is announced as a setting";
  if (!wanted.some(hasClass)) return "missed: it is announced without a device class";
  if (hasPower && wanted[0]?.name === "temperature") return "missed: a plug's own warmth";
  return UNEXPLAINED;
}

/** `wanted` are the values that may count as `kind`. All others report something else. */
async function checkSensor(model: Model, kind: string, wanted: readonly Expose[]) {
  const { report, offers } = await announced(model);
  const state: State = {};
  for (const one of partsOf(model.exposes)) {
    const isWanted = wanted.includes(one);
    if (one.type === "numeric") state[one.property] = isWanted ? 22 : 8;
    // A contact is "on" when open, and ours is 1 when closed.
    const isOn = isWanted !== (kind === "contact");
    if (one.type === "binary") state[one.property] = isOn ? one.value_on : one.value_off;
  }
  report(state);

  const values = offers("mqtt_sensor").flatMap((offer) => offer.values);
  const first = values.find((value) => value.kind === kind)?.value;
  if (first === undefined) return whyMissed(model, wanted);
  return first === (wanted[0]?.type === "binary" ? 1 : 22) ? "right" : "WRONG: another channel";
}

async function checkPlug(model: Model, wanted: readonly Expose[]) {
  const { report, offers } = await announced(model);
  report(Object.fromEntries(wanted.map(({ property, value_on }) => [property, value_on])));
  const count = offers("mqtt_switch").filter(({ values }) =>
    values.some(({ kind, value }) => kind === "relay" && value === 1),
  ).length;
  if (count >= new Set(wanted.map(({ property }) => property)).size) return "right";
  return count > 0 ? "WRONG: some of its relays are lacking" : whyMissed(model, wanted);
}

/** Whether these calls do what the model's own commands for "fully open" or boost do. */
async function opens(model: Model, calls: readonly string[]) {
  const flags = calls.map((call) => Number(EUROTRONIC_FLAGS.exec(call)?.[1] ?? 0));
  if (flags.some((one) => one & EUROTRONIC_BOOST)) return true;

  const commands: (readonly [string, unknown])[] = [];
  for (const { name = "", type, values = [], value_on } of partsOf(model.exposes)) {
    const opening = name === "preset" ? /^(?:on|boost|forced)$/ : /^(?:open|boost)$/;
    commands.push(...values.filter((one) => opening.test(one)).map((one) => [name, one] as const));
    if (type === "binary" && /boost/.test(name)) commands.push([name, value_on]);
  }
  for (const [key, value] of commands) {
    const theirs = await callsOf(model, key, value);
    if (theirs.length > 0 && theirs.every((call) => calls.includes(call))) return true;
  }
  return false;
}

/** Empty if the converter refuses the command. */
async function callsOf(model: Model, key: string, value: unknown): Promise<string[]> {
  return (await convert(model, key, value, {}).catch(() => undefined))?.calls ?? [];
}

/** Sends a setpoint to a valve in a mode. Returns the radio's calls, and the valve's status. */
async function setIn(model: Model, settings: ValveSettings, mode: string | null) {
  const { broker, deps, report } = await announced(model);
  const features = climateOf(model)?.features ?? [];
  const [modeKey] = named(features, "system_mode").map(({ property }) => property);
  const state: State = { ...(modeKey && { [modeKey]: mode }) };
  for (const { name = "", property } of features) if (/setpoint/.test(name)) state[property] = 19;
  report(state);

  const sent: Sent[] = [];
  broker.onPublish = (topic, text) =>
    sent.push([topic.split("/").at(-1) ?? "", Number(text) || text]);
  const valve = new MqttValve(settings, deps);
  await valve.set(SETPOINT);

  const calls: string[] = [];
  for (const [key, value] of sent) {
    // The converters of other thermostats need more of a device than the fake has.
    if (isValve(model)) calls.push(...(await convert(model, key, value, state)).calls);
    for (const one of features)
      if ([one.name, one.property].includes(key)) state[one.property] = value;
  }
  report(state);
  return { calls, status: await valve.read() };
}

async function checkThermostat(model: Model) {
  const features = climateOf(model)?.features ?? [];
  const modes = named(features, "system_mode")[0]?.values ?? [];
  const [offer] = (await announced(model)).offers("mqtt_valve");
  if (offer === undefined) {
    const hasRange = named(features, "occupied_cooling_setpoint").length > 0;
    return hasRange ? 'missed: it has a range, but announces no mode "cool"' : UNEXPLAINED;
  }

  const asksIn = [];
  for (const mode of [...modes, null]) {
    const { calls, status } = await setIn(model, v.parse(entitySchema, offer.settings), mode);
    if (calls.length > 0 && (await opens(model, calls))) return "WRONG: our command opens it fully";
    if (status.warning !== undefined) asksIn.push(mode);
    else if (status.setpoint !== SETPOINT || status.mode !== "regulating") {
      return "WRONG: it does not follow, and its card says nothing";
    }
  }

  if (asksIn.length === 0) return "right: it follows in each mode";
  return asksIn.length > modes.length
    ? "right: its card says that its mode is unknown"
    : "right: it follows, or its card says which mode to set";
}

/** Gives each order to one climate entity. Returns the first result that is not right. */
async function mistakeOfCooler(
  model: Model,
  settings: CoolerSettings,
  { features = [], endpoint }: Expose,
) {
  const { broker, deps, report } = await announced(model);
  const [mode] = named(features, "system_mode");
  const [heating] = named(features, "occupied_heating_setpoint", "current_heating_setpoint");
  const [cooling = heating] = named(features, "occupied_cooling_setpoint");
  if (!mode || !heating || !cooling) return "WRONG: it lacks a mode or a setpoint";

  // Aqara's W100 is a thermostat only with this option.
  const state: State = { thermostat_mode: "ON", [mode.property]: "off" };
  Object.assign(state, { [heating.property]: 20, [cooling.property]: 26 });
  report(state);

  const sent: Sent[] = [];
  broker.onPublish = (topic, text) => sent.push([topic, Number(text) || text]);
  const unit = mqttClimate({ ...settings, may_heat: true }, deps);
  await unit.read();
  if (sent.length > 0) return "WRONG: reading it sends a message";

  const prefix = [TOPIC, endpoint, "set"].filter(Boolean).join("/");
  for (const order of ORDERS.filter((one) => mode.values?.includes(one.mode))) {
    await (order.job ? unit.set(order.degC, order.job) : unit.turnOff?.());
    for (const [topic, value] of sent.splice(0)) {
      const feature = features.find(({ name }) => topic === `${prefix}/${name}`);
      const isSent = feature && (await reachesRadio(model, feature, value, state));
      if (!isSent) return `WRONG: ${topic} ${value}`;

      state[feature.property] = value;
      if (Number(state[heating.property]) > Number(state[cooling.property]))
        return "WRONG: its range is crossed";
    }
    report(state);

    const status = await unit.read();
    const own = order.job && { heating, cooling }[order.job];
    const isSet = !own || (state[own.property] === order.degC && status.setpoint === order.degC);
    if (!isSet || status.unit?.modeName !== order.mode) return `WRONG: it does not ${order.mode}`;
  }
  return undefined;
}

/**
 * Whether the model's converter sends the value. Standard attributes must have Zigbee's numbers.
 */
async function reachesRadio(model: Model, feature: Expose, value: Sent[1], state: State) {
  const { value_min = -Infinity, value_max = Infinity } = feature;
  if (Number(value) < value_min || Number(value) > value_max) return false;

  const { calls } = await convert(model, feature.name ?? feature.property, value, state);
  const written = /"(?:systemMode|\w+Setpoint)":(\d+)/.exec(calls.join())?.[1];
  if (!written) return calls.length > 0;
  return Number(written) === (SYSTEM_MODES[value] ?? Number(value) * 100);
}

async function checkCooler(model: Model) {
  const { offers, notes } = await announced(model);
  if (["mqtt_valve", "mqtt_switch", "mqtt_sensor"].flatMap(offers).length > 0) {
    return "WRONG: it is offered as something else";
  }
  if (offers("mqtt_climate").length === 0) {
    const reason = /because (its? .*)\./.exec(notes()[0] ?? "")?.[1];
    return reason ? `missed: ${reason}` : UNEXPLAINED;
  }

  for (const climate of model.exposes.filter(({ type }) => type === "climate")) {
    const entity = ["climate", climate.endpoint].filter(Boolean).join("_");
    const settings = offers("mqtt_climate")
      .map((offer) => v.parse(entitySchema, offer.settings))
      .find((one) => one.entity === entity);
    const mistake = settings ? await mistakeOfCooler(model, settings, climate) : UNEXPLAINED;
    if (mistake) return mistake;
  }
  return "right: it cools, heats and turns off";
}

/** The result for each class to which a model belongs. */
async function check(model: Model): Promise<Record<string, string>> {
  if (climateOf(model)) {
    const canCool = model.messages.some(({ payload }) =>
      JSON.parse(payload).modes?.includes("cool"),
    );
    if (canCool) return { coolers: await checkCooler(model) };
    return { [isValve(model) ? "valves" : "other thermostats"]: await checkThermostat(model) };
  }

  const results: Record<string, string> = {};
  const ofType = (type: string) => model.exposes.filter((one) => one.type === type);
  for (const [kind, wanted] of Object.entries({
    temperature: named(ofType("numeric"), "temperature"),
    humidity: named(ofType("numeric"), "humidity"),
    co2: named(ofType("numeric"), "co2"),
    motion: named(ofType("binary"), "occupancy", "presence"),
    contact: named(ofType("binary"), "contact"),
  })) {
    if (wanted.length > 0) results[kind] = await checkSensor(model, kind, wanted);
  }
  const relays = named(partsOf(ofType("switch")), "state");
  if (relays.length > 0) results.plugs = await checkPlug(model, relays);
  return results;
}

// Some converters wait on a timer that does not keep the process alive.
setInterval(() => {}, 1_000);

const models = await allModels();
const byResult = new Map<string, string[]>();
const opened: string[] = [];
for (const model of models) {
  const results: Record<string, string> = await check(model).catch((error) => ({
    any: `WRONG: ${error.message}`,
  }));
  for (const [kind, result] of Object.entries(results)) {
    const line = `${kind.padEnd(19)}${result}`;
    byResult.set(line, [...(byResult.get(line) ?? []), model.model]);
  }
  if (results.valves && (await opens(model, await callsOf(model, "system_mode", "heat")))) {
    opened.push(model.model);
  }
}

console.log(`Gave ${models.length} models to our drivers:`);
for (const [line, names] of [...byResult].sort()) {
  const examples = / right/.test(line) ? "" : ` (${names.slice(0, EXAMPLES_MAX).join(", ")})`;
  console.log(`${String(names.length).padStart(6)}  ${line}${examples}`);
}
console.log(`The mode "heat" would open these fully: ${opened.join(", ")}`);

const unseen = OPEN_IN_HEAT.filter((name) => !opened.includes(name));
if (unseen.length > 0) console.error(`The checker does not see that for ${unseen.join(", ")}.`);

// A valve that we know by name must be set to "auto" if, and only if, "heat" opens it fully.
const misplaced = Object.entries(VALVE_MODELS).flatMap(([mode, names]) =>
  names.filter((name) => {
    const model = models.find(
      (one) =>
        one.model === name || one.definition.whiteLabel?.some((label) => label.model === name),
    );
    return model === undefined || opened.includes(model.model) !== (mode === "auto");
  }),
);
if (misplaced.length > 0) console.error(`valve-models.ts is wrong about ${misplaced.join(", ")}.`);

const isWrong = [...byResult.keys()].some((line) => line.includes("WRONG"));
process.exit(isWrong || unseen.length > 0 || misplaced.length > 0 ? 1 : 0);
