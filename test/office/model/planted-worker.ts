// Plays histories with a mistake in one module, and reports the first fault that they find.

import { parentPort, workerData } from "node:worker_threads";
import { type ReplacedModule, replaceModule } from "../../simulator/replace-module.ts";

const { seedMax, ...planted } = workerData as ReplacedModule & { readonly seedMax: number };
replaceModule(planted);

// This is only loaded now, so that it gets the changed module.
const { playHistory } = await import("./history.ts");

async function findFault(): Promise<string | undefined> {
  for (let seed = 1; seed <= seedMax; seed++) {
    const { fault } = await playHistory(seed);
    if (fault !== undefined) return `${fault} (seed ${seed})`;
  }
  return undefined;
}

parentPort?.postMessage(await findFault());
