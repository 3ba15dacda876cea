// Computes where each Pi appears in the picture of the mesh, and which connections to draw.
//
// A Pi's position on the ring is called its "seat". Seats depend only on the number and order of
// the Pis, so nothing moves when a Pi goes offline.

/** The largest number of Pis whose names fit around a ring on a phone. */
export const RING_PIS_MAX = 10;

/**
 * A position relative to the picture's top left corner. On the ring, the coordinates are
 * percentages of the picture's width and height.
 */
export interface PicturePoint {
  readonly x: number;
  readonly y: number;
}

/** A position on the ring. Its label is outside the ring, so that no connection crosses it. */
interface RingSeat extends PicturePoint {
  readonly side: "top" | "right" | "bottom-right" | "bottom" | "bottom-left" | "left";
  /** The label's grid row. Row 0 is above the ring, and the last row is below it. */
  readonly row: number;
}

export interface RingLayout {
  /** The seats, in clockwise order. */
  readonly seats: readonly RingSeat[];
  /** The number of rows beside the ring, at least 1. */
  readonly rows: number;
}

const CENTRE = 50;
/** With five Pis, the two side seats are a little above the centre, as in a pentagon. */
const PENTAGON_SIDE_Y = 42;
/** How far a bent path's control point moves towards the ring's centre, from 0 to 1. */
const RING_BEND = 0.7;
/** How far an arc's control point is from the straight line, as a share of that line's length. */
const ARC_BEND = 0.12;
/** The line that marks a partition is extended at each end by this share of its length. */
const PARTITION_OVERHANG = 0.2;
/** How far the two bottom seats are from the centre, indexed by the number of seats per side. */
const PAIR_OFFSETS = [50, 31, 25, 22];

/** Arranges `count` seats on a ring. `count` must be between 0 and `RING_PIS_MAX`. */
export function ringLayout(count: number): RingLayout {
  // One seat is at the top, and one or two are at the bottom. The rest are shared between the
  // sides.
  const seatsPerSide = Math.max(0, Math.floor((count - 2) / 2));
  const rows = Math.max(1, seatsPerSide);
  const right = Array.from({ length: seatsPerSide }, (_, index): RingSeat => {
    const y = count === 5 ? PENTAGON_SIDE_Y : (100 * (index + 0.5)) / seatsPerSide;
    // Find the point of the circle at this height. Its radius equals `CENTRE`.
    const x = CENTRE + Math.sqrt(CENTRE ** 2 - (y - CENTRE) ** 2);
    return { x, y, side: "right", row: index + 1 };
  });
  const left = right.map((seat): RingSeat => ({ ...seat, x: 100 - seat.x, side: "left" }));

  const top: RingSeat = { x: CENTRE, y: 0, side: "top", row: 0 };
  const below = { y: 100, row: rows + 1 };
  const offset = PAIR_OFFSETS[seatsPerSide] ?? 0;
  const bottomLeft: RingSeat = { ...below, x: CENTRE - offset, side: "bottom-left" };
  const bottomRight: RingSeat = { ...below, x: CENTRE + offset, side: "bottom-right" };
  if (count === 2) return { seats: [bottomLeft, bottomRight], rows };

  const middle: RingSeat = { ...below, x: CENTRE, side: "bottom" };
  const bottom = count % 2 === 0 ? [middle] : [bottomRight, bottomLeft];
  return { seats: [top, ...right, ...bottom, ...left.reverse()].slice(0, count), rows };
}

/**
 * Returns the SVG path between the seats with these indexes. The path bends inwards if a straight
 * line would pass too close to the seats in between.
 */
export function ringPath({ seats }: RingLayout, from: number, to: number): string {
  const start = seats[from];
  const end = seats[to];
  if (start === undefined || end === undefined) return "";

  const steps = Math.min(Math.abs(from - to), seats.length - Math.abs(from - to));
  const passesOtherSeats = steps > 1;
  const isCrowded = seats.length > 5;
  const bend = passesOtherSeats && isCrowded ? RING_BEND : 0;
  const control = (first: number, second: number) =>
    ((first + second) / 2) * (1 - bend) + CENTRE * bend;
  const through = `${control(start.x, end.x)} ${control(start.y, end.y)}`;
  return `M${start.x} ${start.y}Q${through} ${end.x} ${end.y}`;
}

/**
 * Returns the SVG line that separates the two halves of a network partition, given the half that
 * each seat is in. Returns undefined if no single line separates them.
 */
export function partitionLine({ seats }: RingLayout, halves: readonly (number | undefined)[]) {
  // Find the midpoints between neighbouring seats that are in different halves.
  const [start, end, ...more] = seats.flatMap((seat, index) => {
    const nextIndex = (index + 1) % seats.length;
    const next = seats[nextIndex] ?? seat;
    if (halves[index] === halves[nextIndex]) return [];
    return { x: (seat.x + next.x) / 2, y: (seat.y + next.y) / 2 };
  });
  if (start === undefined || end === undefined || more.length > 0) return undefined;

  const x = (end.x - start.x) * PARTITION_OVERHANG;
  const y = (end.y - start.y) * PARTITION_OVERHANG;
  return { x1: start.x - x, y1: start.y - y, x2: end.x + x, y2: end.y + y };
}

/** Returns the SVG path of a slight arc. A straight line could run through a whole row of dots. */
export function arcPath(start: PicturePoint, end: PicturePoint): string {
  const x = (start.x + end.x) / 2 + (end.y - start.y) * ARC_BEND;
  const y = (start.y + end.y) / 2 - (end.x - start.x) * ARC_BEND;
  return `M${start.x} ${start.y}Q${x} ${y} ${end.x} ${end.y}`;
}

/** The ids of two Pis, the smaller one first. */
export type PiConnection = readonly [string, string];

interface ConnectedPi {
  readonly id: string;
  readonly state: string;
  readonly connections: readonly string[];
}

/**
 * Returns the connections that are working now, as far as the Pi that serves the page knows.
 *
 * That Pi is certain about its own connections. Any other connection only counts if both ends
 * report it, and if it can be reached through working connections. This leaves out the outdated
 * reports from the other side of a network partition.
 */
export function workingConnections(
  pis: readonly ConnectedPi[],
  { self, active }: { readonly self: string; readonly active: readonly string[] },
): readonly PiConnection[] {
  const alive = pis.filter(({ state }) => state === "online");
  const reports = new Map(alive.map(({ id, connections }) => [id, connections]));
  const neighboursOf = (id: string) =>
    id === self
      ? active.filter((other) => reports.has(other))
      : (reports.get(id) ?? []).filter(
          (other) => other !== self && reports.get(other)?.includes(id),
        );

  // This is a breadth-first search, because a loop over a set also visits newly added items.
  const connections: PiConnection[] = [];
  const reached = new Set([self]);
  for (const from of reached) {
    for (const to of new Set(neighboursOf(from))) {
      reached.add(to);
      // Add each connection once. Most are visited from both ends, but our own only from `self`.
      if (from < to) connections.push([from, to]);
      else if (from === self) connections.push([to, from]);
    }
  }
  return connections;
}

/** Returns the IDs of the Pis that have a connection to this Pi. */
export function listNeighbours(id: string, connections: readonly PiConnection[]): string[] {
  return connections
    .filter((ends) => ends.includes(id))
    .map(([first, second]) => (first === id ? second : first));
}
