import type { TestContext } from "node:test";
import type { Kind } from "#base/readings/kind";
import type { NodeProcess } from "./node-process.ts";
import { RealOffice } from "./real-office.ts";

/** Three real nodes of one mesh, each in its own room with a push sensor `box`. */
export interface ThreeRooms {
  readonly nodes: readonly [NodeProcess, NodeProcess, NodeProcess];
  /** Pushes a reading to a room's node. `more` is added to the document. */
  push(room: string, kind: Kind, value: number | boolean, more?: object): Promise<number>;
}

export const THREE_ROOMS = ["meeting-room", "open-space", "kitchen"] as const;

/** `more` has more keys for each file, and `settings` are those of the office. */
export async function threeRooms(
  context: TestContext,
  more: object = {},
  settings: object = {},
): Promise<ThreeRooms> {
  const office = await RealOffice.start(context, THREE_ROOMS, more);
  const { nodes } = office;
  await nodes[0]?.setOffice(settings);
  await office.agreed();
  return {
    nodes: nodes as [NodeProcess, NodeProcess, NodeProcess],
    push: async (room, kind, value, more = {}) => {
      const node = nodes.find(({ plan }) => plan.name === room);
      return node?.write("POST", "/v1/readings", { sensor: "box", kind, value, ...more }) ?? 0;
    },
  };
}
