// Gives the demo one address that keeps working when a Pi is unplugged. It stands in for the name,
// such as watercooler.local, that the Pis of a real office share.

import { once } from "node:events";
import { connect, createServer } from "node:net";
import { type PiProcess, runningOf } from "./pi-process.ts";

/**
 * Forwards connections from this loopback port to a running Pi, until `ended` aborts. It keeps
 * using the same Pi for as long as that Pi runs. Rejects if the port is taken.
 */
export async function serveOfficeAddress(
  port: number,
  pis: readonly PiProcess[],
  ended: AbortSignal,
): Promise<void> {
  let currentPi: PiProcess | undefined;
  const server = createServer({ noDelay: true }, (caller) => {
    if (currentPi?.power !== "on") [currentPi] = runningOf(pis);
    if (currentPi === undefined) return void caller.destroy();

    const { hostname: host, port: piPort } = new URL(currentPi.api);
    const pi = connect({ host, port: Number(piPort), noDelay: true });
    caller.on("error", () => pi.destroy());
    pi.on("error", () => caller.destroy());
    caller.pipe(pi).pipe(caller);
  });
  await once(server.listen({ port, host: "127.0.0.1", signal: ended }), "listening");
}
