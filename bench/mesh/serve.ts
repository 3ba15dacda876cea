import { nowMs } from "../measuring.ts";
import type { Open, Order, Plan, Report, Sighting } from "./orders.ts";

/** Sightings get their time at once, but are reported together, to not disturb the measurement. */
const REPORT_MS = 50;

const sendReport = (report: Report) => void process.send?.(report);

/** Runs a member of a measured system. */
export async function serve(open: Open): Promise<void> {
  const plan = JSON.parse(process.argv[2] ?? "{}") as Plan;
  let wrote: Sighting[] = [];
  let heard: Sighting[] = [];
  // No repeating timer, because it would add CPU time to idle members.
  const reportSoon = () => {
    if (wrote.length + heard.length > 1) return;
    setTimeout(() => {
      sendReport({ type: "seen", wrote, heard });
      wrote = [];
      heard = [];
    }, REPORT_MS);
  };
  const member = await open(plan, (origin, seq) => {
    heard.push([origin, seq, nowMs()]);
    reportSoon();
  });
  process.on("message", ({ seq }: Order) => {
    wrote.push([plan.index, seq, nowMs()]);
    reportSoon();
    member.write(seq);
  });
  sendReport({ type: "open" });
}
