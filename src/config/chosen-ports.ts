// A node without a configuration file chooses its own ports. It saves them in its data folder, so
// that it can reuse them at the next start, and so that commands can find the node.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as v from "valibot";
import { textOrEmpty } from "#base/optional-file";
import { parseJson } from "#base/text/json";

const PORTS_FILE = "ports.json";

const port = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535));
const portsSchema = v.object({ api: port, mesh: port });
type ChosenPorts = v.InferOutput<typeof portsSchema>;

/** Returns the ports of the last start, or undefined if the file is missing or invalid. */
export function chosenPorts(dataDir: string): ChosenPorts | undefined {
  const saved = parseJson(textOrEmpty(join(dataDir, PORTS_FILE)));
  return v.is(portsSchema, saved) ? saved : undefined;
}

export function saveChosenPorts(dataDir: string, ports: ChosenPorts): void {
  try {
    writeFileSync(join(dataDir, PORTS_FILE), JSON.stringify(ports), { mode: 0o600 });
  } catch {
    // A full disk must not stop the node. The next start chooses again.
  }
}
