// The cost of the command `query`, compared with the commands that fetch the same data.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { PROGRAM } from "#test/support/cli-harness";
import { writeHistory } from "#test/support/generated-history";
import { RealOffice } from "#test/support/real-office";
import { measureNode, median, nowMs, peakMemoryMiB, until } from "../measuring.ts";
import { progress, reportGoal, rounded } from "../report.ts";
import { addPis } from "../service.ts";

const ROOMS = Array.from({ length: 60 }, (_, at) => `room-${at}`);
const PRESENT = "SELECT room, value, node_name, age_s FROM readings WHERE kind = 'temperature'";
const PAST = "SELECT room, day, avg(value) FROM temperature GROUP BY room, day";
const RUNS = 7;
const SAMPLE_MS = 20;

export async function measure(): Promise<void> {
  progress("generating the history");
  const [pi] = await addPis(new RealOffice(), [{ name: "lab" }]);
  await writeHistory(pi, { rooms: ROOMS, days: 365 });
  await pi.up();
  await pi.cli("send", "lab", "temperature", "21");
  const readSpace = () => pi.send<{ complete: boolean }>("GET", "/v1/history/space");
  await until("the history is complete", async () => (await readSpace()).complete);
  const node = ["--node", pi.api ?? ""];

  progress("querying the hourly year");
  const year = [...node, "--from", "-365d", "--step", "1h", "--csv"];
  // The Pi's first export is slower than later ones.
  await measureCommand("history", "temperature", ...year);
  const query = await measureCommand("query", PAST, ...year);
  const download = await measureCommand("history", "temperature", ...year);
  const detail = `${rounded(query.tookMs)} against ${rounded(download.tookMs)} ms`;
  reportGoal("queryPast", query.tookMs / download.tookMs, detail);
  reportGoal("queryMemory", query.peakMiB);

  const ratios: number[] = [];
  while (ratios.length < RUNS) {
    const queryMs = await measureNode(PROGRAM, "query", PRESENT, ...node);
    ratios.push(queryMs / (await measureNode(PROGRAM, "rooms", ...node)));
  }
  reportGoal("queryPresent", median(ratios));
}

async function measureCommand(...args: string[]) {
  const startMs = nowMs();
  const command = spawn(process.execPath, [PROGRAM, ...args], { stdio: "ignore" });

  let peakMiB = 0;
  const sampler = setInterval(() => {
    // Linux has no figure for a process that is just ending.
    peakMiB = peakMemoryMiB(command) || peakMiB;
  }, SAMPLE_MS);
  const [code] = await once(command, "exit");
  clearInterval(sampler);

  if (code !== 0) throw new Error(`The command "${args.join(" ")}" has failed.`);
  return { tookMs: nowMs() - startMs, peakMiB };
}
