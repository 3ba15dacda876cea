// One real node in an office of 200 Pis, each of which sends five readings every 10 s.
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocket } from "ws";
import { loadOrMintCertificate } from "../../src/trust/keys/certificate.ts";
import { enrol } from "../../src/trust/members/enrol.ts";
import { freePorts } from "../../test/support/node-process.ts";
import { RealOffice } from "../../test/support/real-office.ts";
import { corePercent, memoryMiB, until } from "../measuring.ts";
import { profile } from "../profile.ts";
import { progress, reportGoal, rounded } from "../report.ts";
import type { Options } from "../sections.ts";
import { MINT, type Pi, ROOT, startPis } from "../service.ts";
import { startBareWs } from "./bare-ws.ts";
import type { OriginsPlan } from "./origins.ts";

const PIS = 200;
const READINGS_PER_SECOND = 100;
/** As on a wall screen of 1920 by 1080. */
const SHOWN_ROOMS = 24;

/** Starts the measured Pi, and a neighbour through which the other Pis' readings arrive. */
export async function startLargeOffice(): Promise<Pi> {
  const office = new RealOffice();
  const folder = join(office.folder, "origins");
  const minted = await loadOrMintCertificate(folder, enrol(folder, office.root), MINT);
  if (!minted.ok) throw new Error(minted.error);
  const [port = 0] = await freePorts(1);
  const plan: OriginsPlan = { folder, port, origins: PIS, rootPem: office.root.privateKeyPem };
  const feeder = fork(join(ROOT, "dist/bench/app/origins.js"), [JSON.stringify(plan)]);
  feeder.once("exit", () => {
    throw new Error("The program with the other Pis' readings has ended.");
  });
  await once(feeder, "message");
  const [pi] = await startPis(office, [{ name: "lab", sensors: [], peerPorts: [port] }]);
  const rooms = async () => (await pi.get<unknown[]>("/v1/rooms"))?.length ?? 0;
  await until("the Pi knows all rooms", async () => (await rooms()) >= PIS, 500);
  return pi;
}

export async function measure(options: Options): Promise<void> {
  const { warmUpS, seconds } = options;
  const pi = await startLargeOffice();
  const bare = await startBareWs(READINGS_PER_SECOND);
  progress(`warming up for ${warmUpS} s, then measuring for ${seconds} s`);
  await sleep(warmUpS * 1_000);
  const [own, least] = await Promise.all([corePercent(pi, seconds), corePercent(bare, seconds)]);
  reportGoal("office", own / least, `${rounded(own)} and ${rounded(least)} % of a core`);

  const page = new WebSocket(`${pi.api?.replace("http", "ws")}/v1/live`);
  await once(page, "message");
  const rooms = Array.from({ length: SHOWN_ROOMS }, (_, at) => `room-${at + 1}`);
  page.send(JSON.stringify({ type: "show", rooms }));
  await sleep(seconds * 250);
  reportGoal("memory", memoryMiB(pi), "with a page open");
  page.terminate();
  await profile("office", pi, options);
}
