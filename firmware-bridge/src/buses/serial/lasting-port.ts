// Pins a USB board to its socket, if the path in its settings could pass to another board.

import type { LastingNames } from "../../sensors/lasting-names.ts";
import type { SensorFiles } from "../sysfs/port.ts";
import { BY_PATH, linksIn } from "./port-links.ts";
import type { OpenByteStream } from "./serial-port.ts";

/**
 * Matches a path in `by-id` that includes a real serial number. Cheap boards have none, or all have
 * "0001", so they share one path.
 */
const HAS_SERIAL_NUMBER = /\/by-id\/.*_(?=[^_-]*\d)[\dA-Za-z:]{8,}-if\w\w/;

/** Returns a function that opens the board which first sent a reading through `path`. */
export function lastingPort(
  path: string,
  portAt: (path: string) => OpenByteStream,
  files: SensorFiles,
  names: LastingNames | undefined,
): OpenByteStream {
  const isLasting = path.startsWith(BY_PATH) || HAS_SERIAL_NUMBER.test(path);
  if (isLasting || names === undefined) return portAt(path);

  // A port on the Pi's header has no USB socket, and keeps its name anyway.
  const pinSocket = async () => {
    const socket = (await linksIn(files, BY_PATH)).get(await files.resolve(path));
    if (socket !== undefined) names.pin(path, socket);
  };

  return async (events) => {
    const socket = names.get(path);
    if (socket !== undefined) return portAt(socket)(events);

    const stream = await portAt(path)(events);
    let isConfirmed = false;
    return {
      close: () => stream.close(),
      confirm: () => {
        if (isConfirmed) return;

        isConfirmed = true;
        // After a failure, the next reading tries again.
        pinSocket().catch(() => {
          isConfirmed = false;
        });
      },
    };
  };
}
