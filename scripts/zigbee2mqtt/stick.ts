// Runs Zigbee2MQTT with a fake for its radio stick, and six devices behind that. The working
// directory is Zigbee2MQTT's installation, and ZIGBEE2MQTT_DATA has its configuration. PLUG_MODEL
// is the model of the plug.
//
// The parent process sends `{ name, cluster, values }` to make a device report. It gets the same
// for each change of a device's attributes, with `isCommand` if Zigbee2MQTT asked for it.
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const require = createRequire(join(process.cwd(), "index.js"));
const { Zcl } = require("zigbee-herdsman");
const { Adapter } = require("zigbee-herdsman/dist/adapter/adapter.js");

const COORDINATOR = "0x00124b0000000000";
const BATTERY = { batteryPercentageRemaining: 180, batteryVoltage: 30 };
const MODE_OFF = 0;
const MODE_AUTO = 1;

/** Each device has its model, and its attributes by cluster. Temperatures are in 0.01 °C. */
const DEVICES = Object.entries({
  thermometer: [
    "SNZB-02D",
    { genPowerCfg: { ...BATTERY }, msTemperatureMeasurement: {}, msRelativeHumidity: {} },
  ],
  motion: ["SNZB-03P", { genPowerCfg: { ...BATTERY }, msOccupancySensing: {} }],
  window: ["SNZB-04P", { genPowerCfg: { ...BATTERY }, ssIasZone: {} }],
  plug: [
    process.env.PLUG_MODEL,
    { genOnOff: { onOff: 0 }, haElectricalMeasurement: {}, seMetering: {} },
  ],
  valve: [
    "TRVZB",
    {
      genPowerCfg: { ...BATTERY },
      hvacThermostat: {
        localTemp: 1800,
        occupiedHeatingSetpoint: 1900,
        systemMode: MODE_AUTO,
        runningState: 1,
      },
    },
  ],
  leak: ["SNZB-05P", { genPowerCfg: { ...BATTERY }, ssIasZone: {} }],
}).map(([name, [model, clusters]], at) => ({ name, model, clusters, address: at + 1 }));

function databaseRow({ name, model, clusters, address }) {
  const inClusterList = Object.keys(clusters).map((cluster) => Zcl.Clusters[cluster].ID);
  const endpoint = { profId: 260, epId: 1, inClusterList, outClusterList: [], clusters: {} };
  return JSON.stringify({
    id: address + 1,
    type: { coordinator: "Coordinator", plug: "Router" }[name] ?? "EndDevice",
    ieeeAddr: COORDINATOR.slice(0, -1) + address,
    nwkAddr: address,
    manufName: "SONOFF",
    powerSource: "genPowerCfg" in clusters ? "Battery" : "Mains (single phase)",
    modelId: model,
    epList: [1],
    endpoints: { 1: endpoint },
    interviewState: "SUCCESSFUL",
    lastSeen: Date.now(),
  });
}

let sequence = 0;

/** A frame from a device, as a stick hands it over. */
function payloadOf(device, type, command, cluster, content) {
  sequence = (sequence + 1) % 256;
  const from = Zcl.Direction.SERVER_TO_CLIENT;
  const frame = Zcl.Frame.create(
    type,
    from,
    true,
    undefined,
    sequence,
    command,
    cluster,
    content,
    {},
  );
  return {
    clusterID: frame.cluster.ID,
    address: device.address,
    header: frame.header,
    data: frame.toBuffer(),
    endpoint: 1,
    linkquality: 120,
    groupID: 0,
    wasBroadcast: false,
    destinationEndpoint: 1,
  };
}

function recordsOf(cluster, values) {
  return Object.entries(values).map(([name, attrData]) => {
    const { ID, type } = Zcl.Clusters[cluster].attributes[name];
    return { attrId: ID, status: Zcl.Status.SUCCESS, dataType: type, attrData };
  });
}

class Stick extends Adapter {
  start = async () => "resumed";
  stop = async () => {};
  permitJoin = async () => {};
  supportsBackup = async () => false;
  getCoordinatorIEEE = async () => COORDINATOR;
  getCoordinatorVersion = async () => ({ type: "fake", meta: {} });
  getNetworkParameters = async () => ({ panID: 1, extendedPanID: COORDINATOR, channel: 11 });
  sendZdo = async () => [0, undefined];

  async sendZclFrameToEndpoint(_ieee, address, _endpoint, { cluster, command, payload }) {
    const device = DEVICES.find((one) => one.address === address);
    const answer = (name, content) =>
      payloadOf(device, Zcl.FrameType.GLOBAL, name, cluster, content);
    const nameOf = (id) => Object.values(cluster.attributes).find(({ ID }) => ID === id)?.name;
    const stored = device.clusters[cluster.name] ?? {};
    if (command.name === "read") {
      const known = payload.map(({ attrId }) => nameOf(attrId)).filter((name) => name in stored);
      const values = Object.fromEntries(known.map((name) => [name, stored[name]]));
      const response = answer("readRsp", recordsOf(cluster.name, values));
      this.emit("zclPayload", response);
      return response;
    }
    const obey = (values) => setTimeout(() => this.report(device, cluster.name, values, true), 200);
    if (command.name === "write") {
      const values = Object.fromEntries(payload.map((one) => [nameOf(one.attrId), one.attrData]));
      if (cluster.name === "hvacThermostat") obey(values);
      // A plug doesn't report its settings, and Tuya's aren't among the standard attributes.
      if (cluster.name === "genOnOff") process.send({ name: device.name, values, isSetting: true });
    }
    if (["on", "off"].includes(command.name)) obey({ onOff: Number(command.name === "on") });
    if (command.name === "onWithTimedOff") obey({ onTime: payload.ontime });
    return answer("defaultRsp", { cmdId: command.ID, statusCode: Zcl.Status.SUCCESS });
  }

  report(device, cluster, changed, isCommand) {
    const values = Object.assign(device.clusters[cluster], changed);
    if (cluster === "hvacThermostat") {
      const isCold = values.localTemp < values.occupiedHeatingSetpoint;
      values.runningState = Number(isCold && values.systemMode !== MODE_OFF);
    }
    process.send({ name: device.name, cluster, values, isCommand });
    const { GLOBAL, SPECIFIC } = Zcl.FrameType;
    const payload =
      cluster === "ssIasZone"
        ? payloadOf(device, SPECIFIC, "statusChangeNotification", cluster, values)
        : payloadOf(device, GLOBAL, "report", cluster, recordsOf(cluster, values));
    this.emit("zclPayload", payload);
  }
}

const rows = [{ name: "coordinator", clusters: {}, address: 0 }, ...DEVICES].map(databaseRow);
writeFileSync(join(process.env.ZIGBEE2MQTT_DATA, "database.db"), rows.join("\n"));
const stick = new Stick();
Adapter.create = async () => stick;
const { Controller } = require("zigbee2mqtt/dist/controller.js");
await new Controller(process.exit, process.exit).start();
process.on("message", ({ name, cluster, values }) => {
  stick.report(
    DEVICES.find((one) => one.name === name),
    cluster,
    values,
    false,
  );
});
process.on("disconnect", () => process.exit());
process.send({ name: "stick", cluster: "", values: {} });
