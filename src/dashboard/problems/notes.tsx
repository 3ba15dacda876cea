// Shows problems on the pages of rooms, Pis and devices.

import { lazy } from "../parts/lazy.tsx";
import type { ProblemList } from "./reader-problems.ts";

// These are loaded on demand, because the descriptions of all problems are too large for the first
// download.
const Sentences = lazy(async () => (await import("./problems-view.tsx")).Sentences);
const Rows = lazy(async () => (await import("./problems-view.tsx")).Rows);

/** Says what is wrong and what to do, below the name of a Pi or a device. */
export function ProblemNotes({ problems }: { problems: ProblemList }) {
  return problems.length > 0 ? <Sentences problems={problems} /> : null;
}

/** Lists the problems of several Pis or devices, as on a room's page. */
export function ProblemPanel({ problems }: { problems: ProblemList }) {
  return problems.length > 0 ? <Rows problems={problems} /> : null;
}
