// The request and response schemas of the API for Pis and for the mesh.

import * as v from "valibot";
import { canNamePi, keyOfTypedName, ROOM_NAME_LENGTH_MAX } from "#base/text/room-name";
import {
  described,
  list,
  nodeId,
  optionalField,
  roomOfRequest,
  seconds,
  wholeNumber,
  word,
} from "#feature/fields";
import type { NodeView } from "./node-views.ts";

/** A node of the mesh, as seen by the node that answers the request. */
export const nodeSchema = v.object({
  id: nodeId,
  name: v.string(),
  room: v.string(),
  version: v.string(),
  addresses: list(v.string()),
  api: described(list(v.string()), "The URLs of the Pi's API."),
  state: described(
    word(["online", "offline", "stopped"]),
    "The Pi's state. `offline` means that it can't be reached, and `stopped` means that it " +
      "was shut down cleanly.",
  ),
  age_s: described(
    v.number(),
    "The time since the Pi was last heard from, or 0 while it is online.",
  ),
  connections: described(list(nodeId), "The other Pis that this Pi is connected to."),
  pending: optionalField(
    v.object({ name: v.string(), room: v.string() }),
    "The name and room that an administrator has chosen, if the Pi hasn't applied them yet.",
  ),
  never_started: optionalField(
    v.literal(true),
    "Set for a Pi that has joined the office but has never started. Its name is the end of its " +
      "ID, its room and version are empty, and its `age_s` is 0.",
  ),
});
export type NodeDocument = v.InferOutput<typeof nodeSchema>;

export function nodeDocument(node: NodeView): NodeDocument {
  const { id, name, room, version, addresses, api, state, ageMs, connections, pending } = node;
  return {
    id,
    name,
    room,
    version,
    addresses,
    api,
    state,
    age_s: seconds(ageMs),
    connections,
    ...(pending && { pending }),
    ...(node.hasNeverStarted && { never_started: true }),
  };
}

const NAME_RULE = `A name must contain a letter or digit, and can have up to ${ROOM_NAME_LENGTH_MAX} characters.`;
const piNameOfRequest = v.pipe(
  v.string(NAME_RULE),
  v.check(canNamePi, NAME_RULE),
  v.transform(keyOfTypedName),
);

export const nodeBody = v.pipe(
  v.strictObject({
    name: optionalField(
      v.nullable(piNameOfRequest),
      'The new name, where "Lab Pi" becomes `lab-pi`.',
    ),
    room: optionalField(
      v.nullable(roomOfRequest),
      "The key or name of a room. If the room doesn't exist, it is created.",
    ),
  }),
  v.description("The fields to change. With null, the Pi uses its own configuration again."),
  v.examples([{ room: "meeting-room" }]),
);

export const meshConnectionSchema = v.object({
  id: nodeId,
  name: v.string(),
  address: v.string(),
  wire: described(
    v.nullable(wholeNumber),
    "The protocol version, or null while the connection is opening or closing.",
  ),
  rtt_ms: described(
    v.nullable(v.number()),
    "The round-trip time, or null if it hasn't been measured yet.",
  ),
  bytes_in: wholeNumber,
  bytes_out: wholeNumber,
});

/** The mesh as one node sees it. */
export const meshSchema = v.object({
  /** The ID of the office. */
  mesh: nodeId,
  self: nodeId,
  /**
   * The node's current neighbours. `passive` lists the nodes that can replace a failed neighbour.
   */
  active: list(nodeId),
  passive: list(nodeId),
  nodes: described(wholeNumber, "The number of Pis that this Pi knows."),
  digest: described(
    v.string(),
    "A hash of the replicated state. Pis that are in sync have the same hash.",
  ),
  agreement: v.object({
    state: described(
      word(["all-agree", "online-agree", "differing", "unknown", "alone"]),
      "Whether the Pis have the same targets, devices and other settings. Readings aren't " +
        "compared. `online-agree` means that the online Pis are in sync, but the state of the " +
        "offline Pis is unknown. `alone` means that no other Pi is online.",
    ),
    agreeing: described(
      wholeNumber,
      "The number of Pis that are known to have the same settings as this Pi, including itself.",
    ),
  }),
  /** The number of entries in the node's copy of the replicated state. */
  entries: wholeNumber,
  /** Eager neighbours are sent new entries in full. Lazy ones are only told that they exist. */
  broadcast: v.object({ eager: list(nodeId), lazy: list(nodeId) }),
  connections: list(meshConnectionSchema),
});
export type MeshDocument = v.InferOutput<typeof meshSchema>;

/** A node for Prometheus' HTTP service discovery. */
export const scrapeTargetSchema = v.object({
  targets: described(list(v.string()), "The Pi's address, as `host:port`."),
  labels: v.record(v.string(), v.string()),
});
export type ScrapeTargetDocument = v.InferOutput<typeof scrapeTargetSchema>;
