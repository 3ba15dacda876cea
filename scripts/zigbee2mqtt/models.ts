// Every model that Zigbee2MQTT supports, with the messages that its own code makes for it. The
// working directory is Zigbee2MQTT's installation, and ZIGBEE2MQTT_DATA has its configuration.
import { createRequire } from "node:module";
import { join } from "node:path";

const require = createRequire(join(process.cwd(), "index.js"));
const { prepareDefinition } = require("zigbee-herdsman-converters");
const definitions = require("zigbee-herdsman-converters/devices/index").default;
const { HomeAssistant } = require("zigbee2mqtt/dist/extension/homeassistant.js");

const ADDRESS = "0x00124b0000000001";

/** The first maker's name by which the model is known. Some converters depend on it. */
const makerOf = ({ fingerprint }) => fingerprint?.[0]?.manufacturerName ?? "";

function exposesOf({ exposes }) {
  return typeof exposes === "function" ? exposes({ isDummyDevice: true }, {}) : exposes;
}

/** Its messages of Home Assistant's discovery. The device is named "device". */
async function discoveryOf(definition) {
  const messages = [];
  const publish = async (topic, payload) => {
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
export async function convert({ definition }, key, value, state) {
  const converter = definition.toZigbee.find((one) => !one.key || one.key.includes(key));
  if (converter?.convertSet === undefined) throw new Error(`no converter for ${key}`);

  const calls = [];
  const record = async (cluster, ...rest) => {
    const [command, content] = typeof rest[0] === "string" ? rest : ["write", rest[0]];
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

/** Returns `{ model, vendor, description, definition, exposes, messages }` for each model. */
export async function allModels() {
  const models = [];
  for (const one of definitions) {
    const definition = prepareDefinition(one);
    const { model, vendor, description } = definition;
    const exposes = exposesOf(definition);
    const messages = await discoveryOf(definition);
    models.push({ model, vendor, description, definition, exposes, messages });
  }
  return models;
}
