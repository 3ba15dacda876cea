import type { Change } from "#base/change";
import { err, ok, type Result } from "#base/result";
import type { Caller, RequestSender } from "#feature/caller";
import type { FeatureContext } from "#feature/feature";
import { Refused } from "#feature/operation";
import { administrator, linkTable } from "#feature/writers";
import { peopleFeature } from "../people/feature.ts";
import { settingsFeature } from "../settings/feature.ts";
import { carryChanges, hasEnded, LINK_ENDED, signHere, vouchFor } from "./changes.ts";
import { Holds } from "./holds.ts";
import { Recovery } from "./recovery.ts";
import { VisitorLimits } from "./visitor-limits.ts";

type Rights = Pick<Caller, "kind" | "role" | "name" | "link" | "signer">;

/** Decides what the sender of a request may do. */
export class Access {
  readonly recovery: Recovery;
  readonly holds: Holds;
  private readonly limits = new VisitorLimits();

  constructor(private readonly context: FeatureContext) {
    this.recovery = context.run(new Recovery(context));
    this.holds = context.run(new Holds(context));
  }

  /** The office's setting for people on its own network who have no link. */
  get visitors(): "use" | "view" | "none" {
    return this.context.use(settingsFeature).now.access.visitors;
  }

  /** The error says why the sender's key does not count. */
  callerOf(sender: RequestSender): Result<Caller> {
    const rights = this.rightsOf(sender);
    if (!rights.ok) return rights;
    const caller: Caller = {
      ...sender,
      ...rights.value,
      host: () => this.context.use(peopleFeature).hostOf(sender),
      change: (changes) => this.change(caller, changes),
    };
    return ok(caller);
  }

  private rightsOf({ key, from }: RequestSender): Result<Rights> {
    const { context } = this;
    if (key === undefined) {
      if (from === "elsewhere") return ok({ kind: "stranger", role: "none" });
      if (from !== "socket") return ok({ kind: "visitor", role: this.visitors });
      const signer = context.recoveryKey.read()?.signer;
      if (signer === undefined) return ok({ kind: "root", role: this.visitors });
      return ok({ kind: "root", role: "administrator", signer });
    }
    const person = administrator(context.replica, key);
    if (person) return ok({ kind: "administrator", role: "administrator", name: person.name });
    const link = linkTable.get(context.replica, key);
    if (link === undefined) {
      return err(
        "the name or the password is wrong, or the link was revoked: ask an administrator",
      );
    }
    if (hasEnded(context, key)) return err(LINK_ENDED);
    return ok({ kind: "link", role: link.role, name: link.name, link });
  }

  private async change(caller: Caller, asked: readonly Change[]): Promise<void> {
    const { context } = this;
    // Only the last change of a key would stay, so the others are not signed and stored.
    const changes = [...new Map(asked.map((change) => [change.key, change])).values()];
    const { signer, kind, ip } = caller;
    const host = await caller.host();
    if (signer) return carryChanges(context, signHere(context, signer, changes), host);
    if (caller.key !== undefined) {
      throw new Refused(400, "this Pi can't sign for you: send a signed change to /v1/changes");
    }
    if (caller.role !== "use") {
      throw new Refused(401, "you may not change this here: use a link, or sign in");
    }
    const from = host ?? (ip === undefined ? {} : { ip });
    if (kind !== "root" && !this.limits.take(changes.length, from, context.clock.monotonicMs())) {
      throw new Refused(429, "too many changes: try again in a minute");
    }
    vouchFor(context, changes, { host, ip: ip ?? "127.0.0.1" });
  }
}
