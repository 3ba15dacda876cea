// Reads the symbolic links that Linux creates for each USB serial port.

import type { SensorFiles } from "../sysfs/port.ts";

/** The links in this folder name the USB device. */
export const BY_ID = "/dev/serial/by-id";
/** The links in this folder name the USB socket. */
export const BY_PATH = "/dev/serial/by-path";
const USB = /\busb/;

/** Maps each device file to the first symbolic link in `folder` that points to it. */
export async function linksIn(files: SensorFiles, folder: string): Promise<Map<string, string>> {
  const links = new Map<string, string>();
  for (const name of await files.list(folder)) {
    const path = `${folder}/${name}`;
    const device = await files.resolve(path);
    if (!links.has(device) && USB.test(name)) links.set(device, path);
  }
  return links;
}
