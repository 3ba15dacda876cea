// The heaters' plugs and the webhook's server, which a saved office expects at fixed addresses.

import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { MINUTE_MS } from "#base/time/time";
import { ServedPlug } from "../../support/fakes/plug-network.ts";
import { FakePlug } from "../../support/fakes/plugs.ts";
import { until } from "../../support/until.ts";

const HOST = "127.0.0.1";
const HEATED_ROOMS = ["lab", "store", "studio"];
/** Another run of the tests on the same machine may be using the ports. */
const PORT_WAIT_MS_MAX = 5 * MINUTE_MS;

export class Surroundings {
  /** The body of each request to the webhook. */
  readonly messages: unknown[] = [];
  /** The plug of each room that has a heater. */
  readonly plugs = new Map<string, ServedPlug>();
  private readonly webhook = createServer(async (request, response) => {
    this.messages.push(await json(request));
    response.end();
  });
  private readonly firstPort: number;

  private constructor(firstPort: number) {
    this.firstPort = firstPort;
  }

  /** Listens on `firstPort` and on the ports that follow it, as soon as they are free. */
  static async start(firstPort: number): Promise<Surroundings> {
    const surroundings = new Surroundings(firstPort);
    await until(`port ${firstPort} is free`, () => surroundings.tryToListen(), PORT_WAIT_MS_MAX);

    for (const [index, room] of HEATED_ROOMS.entries()) {
      const plug = new FakePlug("shelly-plus", { mac: `A8032ABE540${index}` });
      surroundings.plugs.set(room, await ServedPlug.start(plug, HOST, firstPort + 1 + index));
    }
    return surroundings;
  }

  get webhookUrl(): string {
    return `http://${HOST}:${this.firstPort}/hook`;
  }

  /** Returns the rooms whose heater has been switched on at any time. */
  listHeatedRooms(): string[] {
    return [...this.plugs].flatMap(([room, { plug }]) => (plug.changes.includes("on") ? room : []));
  }

  stop(): void {
    for (const plug of this.plugs.values()) plug.stop();
    this.webhook.closeAllConnections();
    this.webhook.close();
  }

  private tryToListen(): Promise<boolean> {
    return once(this.webhook.listen(this.firstPort, HOST), "listening").then(
      () => true,
      () => false,
    );
  }
}
