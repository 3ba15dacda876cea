// A node without a configuration file chooses its ports, and notes them in its data folder. Its
// next start and the commands read them there.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as v from "valibot";
import { textOrEmpty } from "#base/optional-file";
import { parseJson } from "#base/text/json";

const PORTS_FILE = "ports.json";

const port = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535));
const portsSchema = v.object({ api: port, mesh: port });
type ChosenPorts = v.InferOutput<typeof portsSchema>;

/** The ports of the last start. Undefined if there is no readable note. */
export function chosenPorts(dataDir: string): ChosenPorts | undefined {
  const noted = parseJson(textOrEmpty(join(dataDir, PORTS_FILE)));
  return v.is(portsSchema, noted) ? noted : undefined;
}

export function noteChosenPorts(dataDir: string, ports: ChosenPorts): void {
  try {
    writeFileSync(join(dataDir, PORTS_FILE), JSON.stringify(ports), { mode: 0o600 });
  } catch {
    // A full disk must not stop the node. The next start chooses again.
  }
}
