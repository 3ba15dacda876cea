// Collects the connections of all the demo's Pis, for the picture of the mesh. Every Pi has to be
// asked, because no Pi knows the connections on the other side of a network partition.

import { type Millis, SECOND_MS } from "#base/time/time";
import type { MeshDocument } from "#office/nodes/schemas";
import type { PiProcess } from "./pi-process.ts";
import type { DemoDocument } from "./schemas.ts";

/** For this long after a change, connections that didn't exist before it are marked as new. */
const NEW_MS = 30 * SECOND_MS;

export class ConnectionWatch {
  /** Maps each Pi's ID to the IDs of the Pis that it says it is connected to. */
  private readonly neighbours = new Map<string, readonly string[]>();
  private beforeChange = new Map(this.neighbours);
  private newUntilMs: Millis = 0;
  private readonly groups: () => readonly (readonly PiProcess[])[];

  /** `groups` returns the running Pis as one group, or as one per half during a partition. */
  constructor(groups: () => readonly (readonly PiProcess[])[]) {
    this.groups = groups;
  }

  /** Asks each Pi for its neighbours. If a Pi doesn't respond, its previous answer is kept. */
  async poll(): Promise<void> {
    const ask = async (pi: PiProcess) => {
      const mesh = await pi.get<MeshDocument>("/v1/mesh");
      if (mesh !== undefined) this.neighbours.set(pi.id, mesh.active);
    };
    await Promise.all(this.groups().flat().map(ask));
  }

  /** Call this when a Pi's power or the network changes, so that new connections can be marked. */
  noteChange(): void {
    this.beforeChange = new Map(this.neighbours);
    this.newUntilMs = performance.now() + NEW_MS;
  }

  /** Returns the connections that both ends report. */
  connections(): DemoDocument["connections"] {
    const isRecent = performance.now() < this.newUntilMs;
    // Go through all pairs of Pis in each group. `from < to` keeps each pair only once.
    return this.groups()
      .flatMap((pis) => pis.flatMap((pi) => pis.map((other) => ({ from: pi.id, to: other.id }))))
      .filter(
        (connection) =>
          connection.from < connection.to && hasConnection(this.neighbours, connection),
      )
      .map((connection) => ({
        ...connection,
        new: isRecent && !hasConnection(this.beforeChange, connection),
      }));
  }
}

function hasConnection(
  neighbours: ReadonlyMap<string, readonly string[]>,
  { from, to }: { readonly from: string; readonly to: string },
): boolean {
  return Boolean(neighbours.get(from)?.includes(to) && neighbours.get(to)?.includes(from));
}
