// Every model that Zigbee2MQTT supports, with the messages that its own code makes for it. The
// working directory is Zigbee2MQTT's installation, and ZIGBEE2MQTT_DATA has its configuration.
import { createRequire } from "node:module";
import { join } from "node:path";

/** The fields that Zigbee2MQTT reports for a device. */
export type State = Record<string, unknown>;

/** One value of a model, or a group of values, as zigbee-herdsman-converters describes it. */
export interface Expose {
  readonly type: string;
  readonly name?: string;
  readonly property: string;
  readonly access: number;
  readonly category?: string;
  readonly endpoint?: string;
  readonly unit?: string;
  readonly values?: readonly string[];
  readonly value_on?: unknown;
  readonly value_off?: unknown;
  readonly value_min?: number;
  readonly value_max?: number;
  readonly features?: readonly Expose[];
}

/** The part of a model's code that turns a message into calls of the radio. */
interface Converter {
  readonly key?: readonly string[];
  convertSet?(
    endpoint: object,
    key: string,
    value: unknown,
    meta: object,
  ): Promise<{ readonly state?: State } | undefined>;
}

/** A model as zigbee-herdsman-converters defines it. */
interface Definition {
  readonly model: string;
  readonly vendor: string;
  readonly description: string;
  readonly whiteLabel?: readonly { readonly model: string }[];
  readonly fingerprint?: readonly { readonly manufacturerName?: string }[];
  readonly exposes: readonly Expose[] | ((device: object, options: object) => readonly Expose[]);
  readonly toZigbee: readonly Converter[];
}

interface Message {
  readonly topic: string;
  readonly payload: string;
}

export interface Model extends Pick<Definition, "model" | "vendor" | "description"> {
  readonly definition: Definition;
  readonly exposes: readonly Expose[];
  readonly messages: readonly Message[];
}

interface Converters {
  readonly prepareDefinition: (unprepared: unknown) => Definition;
}

interface Extension {
  readonly HomeAssistant: new (
    zigbee: object,
    mqtt: { publish(topic: string, payload: string): Promise<void> },
  ) => { discover(device: object): Promise<void> };
}

// These packages aren't among our own, so their types are declared above.
const require = createRequire(join(process.cwd(), "index.js"));
const { prepareDefinition }: Converters = require("zigbee-herdsman-converters");
const definitions: readonly unknown[] = require("zigbee-herdsman-converters/devices/index").default;
const { HomeAssistant }: Extension = require("zigbee2mqtt/dist/extension/homeassistant.js");

const ADDRESS = "0x00124b0000000001";

/** The first maker's name by which the model is known. Some converters depend on it. */
const makerOf = ({ fingerprint }: Definition) => fingerprint?.[0]?.manufacturerName ?? "";

function exposesOf({ exposes }: Definition) {
  return typeof exposes === "function" ? exposes({ isDummyDevice: true }, {}) : exposes;
}

/** Its messages of Home Assistant's discovery. The device is named "device". */
async function discoveryOf(definition: Definition) {
  const messages: Message[] = [];
  const publish = async (topic: string, payload: string) => {
    messages.push({ topic: `homeassistant/${topic}`, payload });
  };
  await new HomeAssistant({}, { publish }).discover({
    ID: ADDRESS,
    ieeeAddr: ADDRESS,
    name: "device",
    options: { ID: ADDRESS, friendly_name: "device" },
    zh: { endpoints: [] },
    interviewed: true,
    definition,
    exposes: () => exposesOf(definition),
    endpoint: () => ({ ID: 1 }),
    isDevice: () => true,
    isGroup: () => false,
  });
  return messages;
}

/**
 * Gives a message on `.../set/KEY` to the model's converter. Returns the calls that reach the
 * radio, each as a text, and the fields that Zigbee2MQTT then reports. Rejects if it is refused.
 */
export async function convert({ definition }: Model, key: string, value: unknown, state: State) {
  const converter = definition.toZigbee.find((one) => !one.key || one.key.includes(key));
  if (converter?.convertSet === undefined) throw new Error(`no converter for ${key}`);

  const calls: string[] = [];
  // A command comes with its name and its fields, and a write only with its attributes.
  const record = async (cluster: string | number, first: string | State, second: State = {}) => {
    const [command, content] = typeof first === "string" ? [first, second] : ["write", first];
    const { seq: _seq, transid: _transid, ...fields } = content;
    calls.push(JSON.stringify([cluster, command, fields]));
  };
  const device = { ieeeAddr: ADDRESS, manufacturerName: makerOf(definition), meta: {} };
  // The converters tell endpoints from groups by the name of their class.
  const endpoint = new (class Endpoint {
    ID = 1;
    deviceIeeeAddress = ADDRESS;
    write = record;
    command = record;
    read = async () => ({});
    getDevice = () => device;
    getClusterAttributeValue = () => undefined;
    saveClusterAttributeKeyValue = () => {};
  })();
  Object.assign(device, { endpoints: [endpoint], getEndpoint: () => endpoint });

  const meta = { device, state, mapped: definition, options: {}, message: { [key]: value } };
  const result = await converter.convertSet(endpoint, key, value, { ...meta, publish() {} });
  return { calls, reported: result?.state ?? {} };
}

export async function allModels(): Promise<Model[]> {
  const models: Model[] = [];
  for (const one of definitions) {
    const definition = prepareDefinition(one);
    const { model, vendor, description } = definition;
    const exposes = exposesOf(definition);
    const messages = await discoveryOf(definition);
    models.push({ model, vendor, description, definition, exposes, messages });
  }
  return models;
}
