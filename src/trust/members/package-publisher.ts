// Publishes the name and hash of this Pi's package, so that any Pi can write the command that
// installs Watercooler from it. An administrator's browser can't ask each Pi itself, because it only
// accepts the office's certificate at the address that the administrator has opened.

import type { Service } from "#base/service";
import { SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { ONLY } from "#mesh/tables/keys";
import type { KeptPackage } from "./kept-package.ts";
import { packageTable } from "./tables.ts";

/** Root may store the package after this node has started. An unchanged file isn't read again. */
const CHECK_MS = 10 * SECOND_MS;

export class PackagePublisher implements Service {
  private isStopped = false;
  private readonly context: FeatureContext;
  private readonly keptPackage: KeptPackage;

  constructor(context: FeatureContext, keptPackage: KeptPackage) {
    this.context = context;
    this.keptPackage = keptPackage;
  }

  start(): void {
    void this.publish();
    this.context.mesh.every(CHECK_MS, () => void this.publish());
  }

  stop(): void {
    this.isStopped = true;
  }

  private async publish(): Promise<void> {
    const { context } = this;
    const file = await this.keptPackage.find();
    if (this.isStopped) return;

    const published = packageTable.get(context.replica, context.self, ONLY);
    if (file?.sha256 === published?.sha256 && file?.name === published?.name) return;

    if (file === undefined) packageTable.delete(context, ONLY);
    else packageTable.set(context, ONLY, { name: file.name, sha256: file.sha256 });
  }
}
