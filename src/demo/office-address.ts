import { once } from "node:events";
import { connect, createServer } from "node:net";
import { type PiProcess, runningOf } from "./pi-process.ts";

/**
 * Stands in for the office's name, until `ended`: each connection to this port on loopback leads
 * to a running Pi. That is the same one for as long as it runs. Rejects if the port is taken.
 */
export async function serveOfficeAddress(
  port: number,
  pis: readonly PiProcess[],
  ended: AbortSignal,
): Promise<void> {
  let holder: PiProcess | undefined;
  const server = createServer({ noDelay: true }, (caller) => {
    if (holder?.power !== "on") [holder] = runningOf(pis);
    if (holder === undefined) return void caller.destroy();

    const { hostname: host, port: piPort } = new URL(holder.api);
    const pi = connect({ host, port: Number(piPort), noDelay: true });
    caller.on("error", () => pi.destroy());
    pi.on("error", () => caller.destroy());
    caller.pipe(pi).pipe(caller);
  });
  await once(server.listen({ port, host: "127.0.0.1", signal: ended }), "listening");
}
