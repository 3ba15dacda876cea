// Helpers for Pis that have the same name, usually because they kept the default host name of their
// operating system image.

import type { NodeId } from "#base/id";
import { NAME_LENGTH_MAX } from "#base/readings/reading";

/** This many characters of the ID are enough to tell a few nodes with the same name apart. */
const ID_LENGTH = 4;

/** Makes a name unique by appending the end of the node's ID, as in `raspberrypi-x7k2`. */
export function distinctName(name: string, id: NodeId): string {
  return name.slice(0, NAME_LENGTH_MAX - ID_LENGTH - 1) + suffixOf(id);
}

/** Whether a name came from `distinctName`, which means that the Pi needs a better name. */
export function isDistinctName(name: string, id: string): boolean {
  return name.endsWith(suffixOf(id));
}

function suffixOf(id: string): string {
  return `-${id.slice(-ID_LENGTH).toLowerCase()}`;
}

/** The default host names of operating system images. */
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

/** Whether this is a default name. Two nodes that share it are probably different Pis. */
export function isImageName(name: string): boolean {
  return IMAGE_NAMES.includes(name);
}
