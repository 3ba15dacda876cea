import type { NodeContext } from "../../mesh/node-context.ts";
import { deviceKey, deviceRecord } from "../../office/records.ts";
import type { DemoChannel } from "./demo-cut.ts";

/** Lets a node of the demo report phones as if it had seen them since their owners came in. */
export function reportArrivals(channel: DemoChannel | undefined, { mesh }: NodeContext): void {
  channel?.onMessage((message) => {
    if (!("arrivals" in message)) return;
    for (const { mac, ip, presentMs } of message.arrivals) {
      const record = deviceRecord.encode({ ips: [ip], confirmedMs: 0, presentMs });
      mesh.write(deviceKey(mac), record, "batched");
    }
  });
}
