import { groupBy } from "#base/group-by";
import { isBooleanKind, isRoomKind, isSlowKind, type Kind } from "#base/readings/kind";
import { nameOfRoomKey } from "#base/text/room-name";
import type { ActuatorView } from "#office/control/actuator-views";
import { channelOf, deviceOfSensor } from "#office/devices/shared/device-id";
import type { NodeView } from "#office/nodes/nodes";
import type { PersonDocument } from "#office/people/schemas";
import { labelOf } from "#office/rooms/identity/namesakes";
import { ROOM_STATES, roomState } from "#office/rooms/room-state";
import { currentRoomValue, currentValue } from "#office/rooms/shared/current-value";
import type { FullRoomView, ReadingView } from "#office/rooms/views";
import type { ThermostatDocument } from "#office/thermostats/schemas";
import {
  actuatorComponent,
  type Component,
  flagComponent,
  NO,
  readingComponent,
  stateOf,
  targetComponent,
  thermostatComponent,
  thermostatState,
  valueAt,
  YES,
} from "./entities.ts";
import type { RetainedMessage } from "./retained.ts";
import type { Topics } from "./topics.ts";

/** An absent value means "unknown". */
const FLAGS: ReadonlyMap<boolean | undefined, string> = new Map([
  [true, YES],
  [false, NO],
]);

export interface OfficeView {
  readonly rooms: readonly FullRoomView[];
  readonly nodes: readonly NodeView[];
  readonly readings: readonly ReadingView[];
  readonly actuators: readonly ActuatorView[];
  readonly thermostats: readonly ThermostatDocument[];
  /** Empty if people are not published. */
  readonly people: readonly PersonDocument[];
  /** The page that any Pi answers, if there is one. */
  readonly url?: string | undefined;
}

/** Whether people can change targets and actuators over MQTT. */
export interface MqttAccess {
  readonly targets: "read" | "write";
  readonly actuators: "read" | "write";
}

export interface DiscoverySettings extends MqttAccess {
  readonly topics: Topics;
  readonly version: string;
}

/** A device of Home Assistant, with its discovery message and its state. */
export interface AnnouncedDevice {
  readonly id: string;
  readonly stateTopic: string;
  readonly info: Readonly<Record<string, string | readonly string[]>>;
  readonly components: Readonly<Record<string, Component>>;
  readonly state: Readonly<Record<string, string | number | null>>;
  /** The keys of `state` whose values change slowly, like a temperature. */
  readonly slowKeys?: readonly string[];
}

/** One for each room and Pi and, if they are published, one for the people. */
export function devicesOf(
  office: OfficeView,
  settings: DiscoverySettings,
): readonly AnnouncedDevice[] {
  const others = [
    ...byName(office.nodes).map((node) => nodeDevice(node, office, settings)),
    ...(office.people.length === 0 ? [] : [peopleDevice(office.people, settings)]),
  ];
  return [...roomDevicesOf(office, settings), ...others];
}

/** One for each room that has anything to show. */
export function roomDevicesOf(
  office: OfficeView,
  settings: DiscoverySettings,
): readonly AnnouncedDevice[] {
  const readings = office.readings.filter(({ mountedOn, isRuledOut }) => mountedOn && !isRuledOut);
  const contacts = { ...office, readings, nodes: [...office.nodes].sort(byId) };

  const devices = office.rooms.map((room) => roomDevice(room, contacts, settings));
  return devices.filter(({ components }) => Object.keys(components).length > 0);
}

export function sensorDevicesOf(
  { readings }: OfficeView,
  settings: DiscoverySettings,
): readonly AnnouncedDevice[] {
  const byDevice = groupBy(readings, ({ sensorKey }) => deviceOfSensor(sensorKey));
  return [...byDevice].map(([id, own]) => sensorDevice(id, own, settings));
}

/** The messages of these devices by topic, with discovery before the states. */
export function messagesOf(
  devices: readonly AnnouncedDevice[],
  settings: DiscoverySettings,
): Map<string, RetainedMessage> {
  const { topics } = settings;
  const messages = new Map<string, RetainedMessage>();
  for (const device of topics.hasDiscovery ? devices : []) {
    const text = discoveryOf(device, settings);
    messages.set(topics.config(device.id), { text, essence: text });
  }

  for (const { stateTopic, state, slowKeys = [] } of devices) {
    const essence = { ...state };
    // A value that becomes unknown, or known again, does not wait.
    for (const key of slowKeys) essence[key] &&= 0;
    messages.set(stateTopic, { text: JSON.stringify(state), essence: JSON.stringify(essence) });
  }
  return messages;
}

/** The discovery message of a device, in JSON. */
function discoveryOf(device: AnnouncedDevice, { topics, version }: DiscoverySettings): string {
  return JSON.stringify({
    device: device.info,
    origin: { name: "Watercooler", sw_version: version },
    availability: topics.slots.map((topic) => ({ topic })),
    availability_mode: "any",
    qos: 1,
    state_topic: device.stateTopic,
    components: device.components,
  });
}

/** The targets that something follows, and those that are set, so that one can clear them. */
export function targetKinds({ followedTargets, targets }: FullRoomView): Kind[] {
  const kinds = [...followedTargets, ...targets.map(({ kind }) => kind)];
  return [...new Set(kinds.filter((kind) => !isBooleanKind(kind)))].sort();
}

/** `office` has only the readings of contacts, and its nodes are sorted. */
function roomDevice(
  room: FullRoomView,
  office: OfficeView,
  settings: DiscoverySettings,
): AnnouncedDevice {
  const { nodes, actuators, thermostats, url } = office;
  const { topics } = settings;
  const commandOf = (what: "target" | "actuator", name: string) =>
    settings[`${what}s`] === "write" ? topics.command(room.room, what, name) : undefined;
  const id = topics.deviceId("room", room.room);
  const components: Record<string, Component> = {};
  const state: Record<string, string | number | null> = {};
  for (const { kind } of [...room.readings].sort(byKind)) {
    if (kind === "contact") continue;
    components[kind] = readingComponent(kind, kind, `${id}_${kind}`);
    state[kind] = stateOf(kind, currentRoomValue(room, kind));
  }
  if (room.occupancy !== undefined) {
    const { state: occupancy } = room.occupancy;
    components.occupancy = flagComponent("occupancy", `${id}_occupancy`);
    state.occupancy = FLAGS.get(occupancy && occupancy === "taken") ?? null;
  }
  const use = roomState(room);
  if (use.state_reason !== "no-source") {
    components.state = {
      platform: "sensor",
      name: "State",
      device_class: "enum",
      options: ROOM_STATES.filter((one) => one !== "unknown"),
      value_template: valueAt("state"),
      unique_id: `${id}_state`,
    };
    state.state = use.state === "unknown" ? null : use.state;
  }
  const contacts = office.readings.filter((one) => one.room === room.room);
  for (const key of ["door", "window"] as const) {
    const own = contacts.filter(({ mountedOn }) => mountedOn === key);
    if (own.length === 0) continue;
    const fresh = own.filter(({ stale }) => !stale);
    components[key] = flagComponent(key, `${id}_${key}`);
    const openFlag = fresh.every(({ value }) => value) ? NO : YES;
    state[key] = fresh.length === 0 ? null : openFlag;
  }
  for (const kind of targetKinds(room)) {
    const key = `target_${kind}`;
    const commandTopic = commandOf("target", kind);
    const value = room.targets.find((one) => one.kind === kind)?.value;
    const wanted = value === undefined ? undefined : Number(value);
    components[key] = targetComponent(kind, wanted, { key, id: `${id}_${key}`, commandTopic });
    state[key] = wanted ?? null;
  }
  for (const { actuator, name, state: now } of actuators.filter((one) => one.room === room.room)) {
    const key = `actuator_${actuator}`;
    const commandTopic = commandOf("actuator", actuator);
    components[key] = actuatorComponent(name, { key, id: `${id}_${key}`, commandTopic });
    const onFlag = now === "on" ? YES : NO;
    state[key] = now === null ? null : onFlag;
  }
  const thermostat = thermostats.find((one) => one.room === room.room);
  if (thermostat !== undefined) {
    components.thermostat = thermostatComponent(thermostat, topics, settings.targets);
    Object.assign(state, thermostatState(thermostat));
  }
  const title = labelOf(room);
  const home = nodes.find((one) => one.room === room.room && one.api.length > 0);
  const page = url === undefined ? home?.api[0] : `${url}/#/room/${encodeURIComponent(room.room)}`;
  const info = { ...infoOf(id, title, "Room", page), suggested_area: title };
  const slowKeys = room.readings.map(({ kind }) => kind).filter(isSlowKind);
  return { id, stateTopic: topics.state("room", room.room), info, components, state, slowKeys };
}

function roomName(key: string, { rooms }: OfficeView): string {
  return labelOf(rooms.find(({ room }) => room === key) ?? { room: key });
}

function nodeDevice(
  node: NodeView,
  office: OfficeView,
  { topics }: DiscoverySettings,
): AnnouncedDevice {
  const id = topics.deviceId("node", node.name);
  const key = "connectivity";
  const components: Record<string, Component> = {
    [key]: { ...flagComponent(key, `${id}_${key}`), entity_category: "diagnostic" },
  };
  const state: Record<string, string | number | null> = {
    [key]: FLAGS.get(node.state === "online") ?? null,
  };
  const info = {
    ...infoOf(id, node.name, "Pi", node.api[0]),
    suggested_area: roomName(node.room, office),
    sw_version: node.version,
  };
  return { id, stateTopic: topics.state("node", node.name), info, components, state };
}

/** Its ids have no name, room or Pi in them, so they stay when those change. */
function sensorDevice(
  device: string,
  readings: readonly ReadingView[],
  { topics }: DiscoverySettings,
): AnnouncedDevice {
  const id = topics.deviceId("device", device);
  const components: Record<string, Component> = {};
  const state: Record<string, string | number | null> = {};
  const slowKeys: string[] = [];
  let name = device;
  for (const reading of [...readings].sort(bySensor)) {
    const { sensor, sensorKey, kind, mountedOn } = reading;
    const channel = channelOf(sensorKey, kind);
    const part = sensorKey.slice(device.length);
    name = sensor.slice(sensor.indexOf("/") + 1, sensor.length - part.length);
    components[channel.replaceAll(/[^a-z0-9-]/g, "_")] = {
      ...readingComponent(kind, channel, `${id}_${channel}`),
      ...(mountedOn && { device_class: mountedOn }),
      name: nameOfRoomKey(channel.replaceAll(".", "-")).replace(/co2$/i, "CO₂"),
      // If the room already has the value, single sensors are only for people who need them.
      ...(isRoomKind(kind) && { enabled_by_default: false, entity_category: "diagnostic" }),
    };
    state[channel] = stateOf(kind, currentValue(reading));
    if (isSlowKind(kind)) slowKeys.push(channel);
  }
  const info = infoOf(id, name, "Device", undefined);
  return { id, stateTopic: topics.state("device", device), info, components, state, slowKeys };
}

function peopleDevice(
  people: readonly PersonDocument[],
  { topics }: DiscoverySettings,
): AnnouncedDevice {
  const id = topics.deviceId("people", "all");
  const components: Record<string, Component> = {};
  const state: Record<string, string | number | null> = {};
  for (const { person, in: isIn } of [...people].sort(byPerson)) {
    const key = topics.tag(person);
    components[key] = {
      platform: "device_tracker",
      name: person,
      source_type: "router",
      value_template: valueAt(key),
      unique_id: `${id}_${key}`,
    };
    const presence = isIn ? "home" : "not_home";
    // Null becomes "None", which resets a tracker to "unknown".
    state[key] = isIn === null ? null : presence;
  }
  const info = infoOf(id, "People", "People", undefined);
  return { id, stateTopic: topics.state("people"), info, components, state };
}

function infoOf(
  id: string,
  name: string,
  model: string,
  url: string | undefined,
): AnnouncedDevice["info"] {
  const base = { identifiers: [id], name, manufacturer: "Watercooler", model };
  return url === undefined ? base : { ...base, configuration_url: url };
}

/** Chooses among several Pis with one name: the one that is or was last online. */
function byName(nodes: readonly NodeView[]): readonly NodeView[] {
  const chosen = new Map<string, NodeView>();
  for (const node of [...nodes].sort(onlineFirst)) {
    if (!chosen.has(node.name)) chosen.set(node.name, node);
  }
  return [...chosen.values()];
}

function onlineFirst(left: NodeView, right: NodeView): number {
  const isOnline = ({ state }: NodeView) => Number(state === "online");
  return isOnline(right) - isOnline(left) || left.ageMs - right.ageMs || byId(left, right);
}

/** All nodes use the same order, so that a change of the publishing node sends nothing again. */
function by<T>(keyOf: (item: T) => string): (left: T, right: T) => number {
  return (left, right) => (keyOf(left) < keyOf(right) ? -1 : 1);
}

const byId = by<NodeView>(({ id }) => id);
const byKind = by<ReadingView>(({ kind }) => kind);
const bySensor = by<ReadingView>(({ sensorKey, kind, node }) => `${sensorKey}/${kind}/${node}`);
const byPerson = by<PersonDocument>(({ person }) => person);
