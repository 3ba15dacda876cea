// Moves the page to a remaining Pi once its "home", the Pi that served it, has been removed.
//
// The Pis only accept requests from pages at their own addresses, because a removed Pi may be in a
// thief's hands. A page from a removed Pi can therefore no longer change anything, or reconnect.
// We let the Pis decide whether that has happened, because only they know all of their names.

import { originsFor } from "#client/pi-origins";
import type { NodeDocument } from "#office/nodes/schemas";
import type { LiveOffice } from "./office.ts";
import { movePageTo } from "./page-move.ts";
import { NOT_ALLOWED, UNAUTHORIZED } from "./requests.ts";
import { ACCESS_PATH, askedOrigin, fetchStatus, originsToTry, wasOnline } from "./serving-pi.ts";

/** How many Pis to ask at once. */
const ASKED_MAX = 4;
/** The pause before asking again, if no Pi has answered. */
const RETRY_MS = 15_000;

/** Whether the Pis accept this page. It is "unknown" if none of them answers. */
type Verdict = "accepted" | "moving" | "unknown";

export class HomeWatch {
  private office: LiveOffice | undefined;
  /** Whether the page's origin has belonged to one Pi, and not to a proxy or the whole office. */
  private wasPiOrigin = false;
  private verdict: Promise<Verdict> | undefined;

  /** Call this with each version of the live data. */
  follow(next: LiveOffice): void {
    const before = this.office;
    this.office = next;
    if (next.nodes === before?.nodes) return;

    this.wasPiOrigin ||= [...next.nodes.values()].some(isAtPageOrigin);
    // An open socket to another Pi stays open after the removal, so nothing else reveals it.
    const hasPiLeft = [...(before?.nodes.keys() ?? [])].some((id) => !next.nodes.has(id));
    if (hasPiLeft && askedOrigin() !== location.origin) void this.checkUntilAnswered();
  }

  /** Call this if no socket opens and home is silent. The page may have missed its removal. */
  checkSilentHome(): void {
    // The Pis never accept a page from some proxies, and a proxy that is down will come back.
    if (this.wasPiOrigin) void this.check();
  }

  /** Whether the page is at the office's shared name, which another Pi can take over. */
  isAtOfficeName(): boolean {
    const url = this.office?.self.office_url;
    return Boolean(url && new URL(url).hostname === location.hostname);
  }

  /** Moves the page if a remaining Pi rejects it. */
  async check(): Promise<Verdict> {
    this.verdict ??= moveIfRejected(this.office);
    const verdict = await this.verdict;
    if (verdict !== "moving") this.verdict = undefined;
    return verdict;
  }

  private async checkUntilAnswered(): Promise<void> {
    // A check that is already running may have asked before the Pi was removed.
    await this.verdict;
    if ((await this.check()) === "unknown") setTimeout(() => this.checkUntilAnswered(), RETRY_MS);
  }
}

function isAtPageOrigin({ name, api }: NodeDocument): boolean {
  return api.includes(location.origin) || location.hostname.split(".")[0] === name;
}

async function moveIfRejected(office: LiveOffice | undefined): Promise<Verdict> {
  const origins = listNewHomes(office);
  // Any website may read the answer to a request with a token. For an invalid token, the office's
  // own pages get 401, and all others get 403.
  const headers = { authorization: "Bearer none" };
  const statuses = await Promise.all(origins.map((url) => fetchStatus(url + ACCESS_PATH, headers)));

  // A Pi that rejects the page knows of the removal, so it can't be the removed Pi itself.
  const newHome = origins[statuses.indexOf(NOT_ALLOWED)];
  if (newHome === undefined) return statuses.includes(UNAUTHORIZED) ? "accepted" : "unknown";

  movePageTo(newHome);
  return "moving";
}

/** Lists the origins to move to, best first. The office's name also outlasts the next removal. */
function listNewHomes(office: LiveOffice | undefined): readonly string[] {
  const officeUrl = office?.self.office_url;
  const pis = [askedOrigin(), ...originsToTry(office)].filter(wasOnline);
  const origins = new Set([...originsFor(officeUrl ? [officeUrl] : [], location), ...pis]);
  return [...origins].filter((origin) => origin !== location.origin).slice(0, 1 + ASKED_MAX);
}
