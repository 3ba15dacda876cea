import type { NodeId } from "#base/id";
import { NAME_LENGTH_MAX } from "#base/readings/reading";

/** Enough to tell a few nodes with one name apart. */
const ID_LENGTH = 4;

/** The name of a node whose own name another one had first: `raspberrypi-x7k2`. */
export function distinctName(name: string, id: NodeId): string {
  return name.slice(0, NAME_LENGTH_MAX - ID_LENGTH - 1) + endingOf(id);
}

/** Whether a node has such a name, so that people should give it a better one. */
export function isDistinctName(name: string, id: string): boolean {
  return name.endsWith(endingOf(id));
}

function endingOf(id: string): string {
  return `-${id.slice(-ID_LENGTH).toLowerCase()}`;
}

/** Host names of fresh images. They say nothing about which Pi it is. */
const IMAGE_NAMES: readonly string[] = [
  "raspberrypi",
  "localhost",
  "debian",
  "dietpi",
  "ubuntu",
  "armbian",
  "orangepi",
  "libreelec",
  "pi",
];

/** Whether two Pis with this name are most likely different ones. */
export function isImageName(name: string): boolean {
  return IMAGE_NAMES.includes(name);
}
