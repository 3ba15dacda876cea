import * as v from "valibot";
import { list, nodeId } from "./fields.ts";
import { meshSchema } from "./mesh.ts";
import { nodeSchema, selfSchema } from "./node.ts";
import { outputSchema } from "./outputs.ts";
import { deviceSchema, personSchema } from "./people.ts";
import { roomSchema } from "./rooms.ts";

/** The first message on `/v1/live`. */
export const liveSnapshotSchema = v.object({
  type: v.literal("snapshot"),
  rooms: list(roomSchema),
  people: v.optional(list(personSchema), []),
  nodes: list(nodeSchema),
  network: list(deviceSchema),
  outputs: v.optional(list(outputSchema), []),
  mesh: meshSchema,
  node: selfSchema,
});
export type LiveSnapshot = v.InferOutput<typeof liveSnapshotSchema>;

const goneSchema = v.object({
  rooms: v.exactOptional(list(v.string())),
  people: v.exactOptional(list(v.string())),
  nodes: v.exactOptional(list(nodeId)),
  network: v.exactOptional(v.pipe(list(v.string()), v.description("By MAC."))),
  outputs: v.exactOptional(v.pipe(list(v.string()), v.description("As NODE/OUTPUT."))),
});
export type GoneDocument = v.InferOutput<typeof goneSchema>;

/** The changes since the last message. An empty message shows that the node is alive. */
export const liveChangeSchema = v.object({
  type: v.literal("change"),
  rooms: v.exactOptional(list(roomSchema)),
  people: v.exactOptional(list(personSchema)),
  nodes: v.exactOptional(list(nodeSchema)),
  network: v.exactOptional(list(deviceSchema)),
  outputs: v.exactOptional(list(outputSchema)),
  mesh: v.exactOptional(meshSchema),
  node: v.exactOptional(selfSchema),
  gone: v.exactOptional(goneSchema),
});
export type LiveChange = v.InferOutput<typeof liveChangeSchema>;

/** What a reader may send. */
export const liveShowSchema = v.object({
  type: v.literal("show"),
  rooms: v.exactOptional(list(v.string())),
});
export type LiveShow = v.InferOutput<typeof liveShowSchema>;

export const liveMessage = v.variant("type", [liveSnapshotSchema, liveChangeSchema]);
export type LiveMessage = v.InferOutput<typeof liveMessage>;
