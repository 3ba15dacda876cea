import { isWithin } from "../intent.ts";
import type { Answering } from "./phrasing.ts";
import { noSensor, readingOf, roomsOf } from "./readings.ts";

/** Names the Pis that are offline, and the sensors of the others that send nothing. */
export const answerNodes: Answering<"nodes"> = (view, phrasing, { where, kind }) => {
  const asked = roomsOf(view, where);
  const hasReadings = view.rooms.some(({ room }) => asked.includes(room));
  if (kind && hasReadings && !asked.some((room) => readingOf(view, room, kind))) {
    return [noSensor(view, phrasing, where.scope === "rooms" ? asked : [], kind)];
  }
  const nodes = view.nodes.filter(({ room }) => isWithin(where, room));
  const silent = nodes.filter(({ state }) => state !== "alive");
  const alive = nodes.filter(({ state }) => state === "alive");
  const offline = silent.map(({ name, ageMs, id }) => ({
    text: phrasing.text("nodeSilent", { node: name, span: phrasing.span(ageMs) }),
    ageMs,
    sources: [id],
  }));
  const readings = view.rooms.flatMap((one) => (isWithin(where, one.room) ? one.readings : []));
  const old = readings.filter(({ stale, node }) => stale && alive.some(({ id }) => id === node));
  const sensors = new Map(old.map((reading) => [reading.sensor, reading]));
  const broken = [...sensors.values()].map(({ sensor, ageMs, node }) => ({
    text: phrasing.text("nodeSensor", { sensor, span: phrasing.span(ageMs) }),
    ageMs,
    sources: [node],
  }));
  const problems = alive.flatMap(({ name, id, attention = [] }) =>
    attention.map(({ detail }) => ({
      text: phrasing.text("nodeProblem", { node: name, detail }),
      sources: [id],
    })),
  );
  for (const { name, room, problem = "" } of view.troubledDevices) {
    if (!isWithin(where, room)) continue;
    const slots = { node: `${name} (${phrasing.room(room)})`, detail: problem };
    problems.push({ text: phrasing.text("nodeProblem", slots), sources: [] });
  }
  if (alive.length === 0) return [...offline, ...problems];
  const slots = { count: String(alive.length), node: alive[0]?.name ?? "" };
  const rest = alive.length === 1 ? "nodeFine" : silent.length > 0 ? "nodesOthers" : "nodesAlive";
  const sources = alive.map(({ id }) => id);
  const working = new Set(readings.flatMap(({ stale, sensor }) => (stale ? [] : sensor)));
  const fine = [
    phrasing.text(rest, slots),
    ...(working.size === 0 ? [] : [phrasing.text("sensorsFine", { count: String(working.size) })]),
  ];
  const [only, ...others] = alive;
  const age = only !== undefined && others.length === 0 ? { ageMs: only.ageMs } : {};
  return [...offline, ...broken, ...problems, { text: fine.join(" "), sources, ...age }];
};
