// Starts and stops a node's services. This is also where a removed Pi stops working. Its services
// end as they do in a shutdown, so a feature needs no rules of its own for a removed Pi.
//
// `mesh.isForgotten` is true once this Pi knows that it has been removed from the office.

import type { Service } from "#base/service";
import { messageOf } from "#base/time/deadline";
import type { NodeContext } from "#mesh/node-context";

/** Services start in the order of these lists, and stop in the opposite order. */
interface ServiceLists {
  /** These also run on a removed Pi, so that its API can explain how to join again. */
  readonly always: readonly Service[];
  /** These stop when the Pi learns of its removal, and never start again. */
  readonly whileMember: readonly Service[];
}

export class NodeLifecycle implements Service {
  private readonly started: Service[] = [];
  private stoppingAsRemoved: Promise<void> | undefined;
  private readonly context: Pick<NodeContext, "mesh" | "log">;
  private readonly lists: ServiceLists;

  constructor(context: Pick<NodeContext, "mesh" | "log">, lists: ServiceLists) {
    this.context = context;
    this.lists = lists;
  }

  /** Rejects if a service fails to start. Call `stop` in that case too. */
  async start(): Promise<void> {
    const { mesh } = this.context;
    const { always, whileMember } = this.lists;
    for (const service of [...always, ...whileMember]) {
      if (mesh.isForgotten && whileMember.includes(service)) break;

      this.started.push(service);
      await service.start?.();
    }

    this.stopIfRemoved();
    // `onOverlay` reports changes in the mesh, including removals. Defer the check, because a Pi
    // can remove itself in the middle of a write, which has to finish first.
    mesh.onOverlay(() => queueMicrotask(() => this.stopIfRemoved()));
  }

  async stop(): Promise<void> {
    if (this.stoppingAsRemoved !== undefined) await this.stoppingAsRemoved;
    for (const service of this.started.splice(0).reverse()) await service.stop?.();
  }

  private stopIfRemoved(): void {
    if (this.context.mesh.isForgotten) this.stoppingAsRemoved ??= this.stopMemberServices();
  }

  /** The process keeps running, so one service's failure must not keep the others from stopping. */
  private async stopMemberServices(): Promise<void> {
    // The `always` services started first, so all that follow them are `whileMember` services.
    const memberServices = this.started.splice(this.lists.always.length);
    for (const service of memberServices.reverse()) {
      try {
        await service.stop?.();
      } catch (error) {
        this.context.log.write("error", "A service failed to stop.", { error: messageOf(error) });
      }
    }
  }
}
