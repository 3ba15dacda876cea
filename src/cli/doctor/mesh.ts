import * as v from "valibot";
import { EXIT } from "#base/exit";
import { isOfType } from "#base/problems/fault";
import { rulesOf } from "#base/problems/problem-types";
import { KIND_NAMES, KINDS } from "#base/readings/kind";
import { type Finding, fine, warning } from "#doctor/finding";
import { alertSchema } from "#office/alerts/schemas";
import { nodeSchema } from "#office/nodes/schemas";
import { readingSchema, roomSchema } from "#office/rooms/schemas";
import { sensorName } from "#office/rooms/shared/sensor-name";
import { selfSchema } from "#office/status/schemas";
import { ApiError, emptyIfFailed, type NodeClient } from "../client.ts";
import { quantity, roomTitle } from "../format.ts";
import { missingChores, problemLine } from "../problem-line.ts";
import { roomNames } from "../room-names.ts";

/** Checks the whole mesh, as seen by one node. A check is left out if it fails. */
export async function checkMesh(client: NodeClient): Promise<readonly Finding[]> {
  const checks = [checkProblems(client).catch(sayRefusal), checkRooms(client)];
  return (await Promise.all(checks.map((check) => check.catch(emptyIfFailed)))).flat();
}

/** A closed office must not look like one without problems. */
function sayRefusal(error: unknown): readonly Finding[] {
  if (!(error instanceof ApiError) || error.code !== EXIT.notAllowed) throw error;
  return [{ check: "office", state: "warn", message: error.message }];
}

/** Lists the office's problems. Only those that stop the asked Pi, or endanger passwords, fail. */
async function checkProblems(client: NodeClient): Promise<readonly Finding[]> {
  const self = await client.get("/v1/node", selfSchema);
  const nodes = await client.get("/v1/nodes", v.array(nodeSchema));
  const problems = await client.get("/v1/alerts", v.array(alertSchema));
  const titleOf = await roomNames({ api: client });

  const findings = problems.flatMap((problem): readonly Finding[] => {
    const { type, subject } = problem;
    const isOwn = subject.id === self.id;
    // This command checks the machine itself.
    if (isOwn && isOfType(problem, "machine-failing")) return [];
    // A stuffy room is no fault of Watercooler.
    if (problem.type === "rule" && problem.severity === "info") return [];

    const isGrave = (isOwn && rulesOf(type).stopsPi) || isOfType(problem, "office-name-taken");
    const message = problemLine({ ...problem, room: titleOf(problem.room) }, self.temperature_unit);
    return [{ check: subject.kind, state: isGrave ? "fail" : "warn", message }];
  });
  const online = nodes.filter(({ state }) => state === "online");
  const hint = missingChores(await client.access().catch(() => undefined));
  const hints = hint === undefined ? [] : [fine("office", hint)];
  return [...findings, fine("pis", `${online.length} online`), ...hints];
}

/** Finds sensors of one room that differ so much that one of them must be wrong. */
async function checkRooms(client: NodeClient): Promise<readonly Finding[]> {
  const { temperature_unit: degrees } = await client.get("/v1/node", selfSchema);
  const all = await client.get("/v1/readings", v.array(readingSchema));
  const rooms = await client.get("/v1/rooms", v.array(roomSchema));
  return rooms.flatMap(({ room, name, label = name, readings }) =>
    // The office has its own alert for thermometers.
    KIND_NAMES.filter((kind) => kind !== "temperature").flatMap((kind) => {
      const { jumpMax = Infinity } = KINDS[kind];
      const used = all
        .filter((one) => one.kind === kind && readings[kind]?.sensors.includes(one.sensor))
        .sort((left, right) => Number(left.value) - Number(right.value));
      const low = used[0];
      const high = used.at(-1);
      if (low === undefined || high === undefined) return [];
      if (Number(high.value) - Number(low.value) <= jumpMax) return [];
      const values = [low, high].map(
        (one) => `${sensorName(one.sensor)} ${quantity(one.value, one.unit, degrees)}`,
      );
      const fix =
        "To stop a sensor from counting for its room, run: " +
        `watercooler device set DEVICE counts_for_room.${kind}=false`;
      const title = roomTitle({ room, name: label });
      return [
        warning("rooms", `The ${kind} sensors in ${title} disagree: ${values.join(", ")}.`, fix),
      ];
    }),
  );
}
