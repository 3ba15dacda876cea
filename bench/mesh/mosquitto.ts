import { connectAsync } from "mqtt";
import { parsePayload, payload } from "./payload.ts";
import { serve } from "./serve.ts";

// All members use one MQTT broker, with readings as retained messages, as in most offices.

await serve(async (plan, heard) => {
  const client = await connectAsync(plan.hub, { reconnectPeriod: 200 });
  client.on("message", (_topic, bytes) => {
    const [origin, seq] = parsePayload(bytes);
    if (origin !== plan.index) heard(origin, seq);
  });
  await client.subscribeAsync("bench/#");
  return {
    write: (seq) => {
      client.publish(`bench/${plan.index}`, payload(plan.index, seq), { retain: true });
    },
  };
});
