// Opens the current view at another origin. A browser has separate storage for each origin, so the
// address has to carry whatever the page should keep. It never carries a session.

import { parseJson } from "#base/text/json";
import { loadChoices, type PageChoices, saveChoices } from "../browser/preferences.ts";
import { Shared } from "../browser/shared.ts";
import { forgetAllCredentials, isSignedIn, storedShareToken } from "./credential.ts";

const PARAMETER = "moved";

interface PageMove {
  readonly wasSignedIn: boolean;
  readonly choices: PageChoices;
  /** The part of the address from "#" on, which a share link needs for its token. */
  readonly view: string;
}

/** Set on a page that has just moved here, until the user closes the notice. */
export const arrival = new Shared<Pick<PageMove, "wasSignedIn"> | undefined>(undefined);

/** Replaces this page with the same view at another origin of the office. */
export function movePageTo(origin: string): void {
  // A Pi is removed on its own page, which then no longer exists.
  const view = location.hash.startsWith("#/pis/") ? "#/pis" : location.hash;
  const move: PageMove = { wasSignedIn: isSignedIn(), choices: loadChoices(), view };
  const url = new URL(origin);
  url.pathname = location.pathname;
  url.search = location.search;
  url.searchParams.set(PARAMETER, JSON.stringify(move));

  // Nobody is there to open a wall screen's share link again, so the new address is such a link.
  const token = storedShareToken();
  url.hash = token === undefined ? move.view : `#token=${token}`;

  // A later page at the old address could read these, and that page may come from a thief.
  forgetAllCredentials();
  location.replace(url.href);
}

/** Applies what a moved page has brought. Call this once its token has left the address. */
export function finishPageMove(): void {
  const url = new URL(location.href);
  const text = url.searchParams.get(PARAMETER);
  if (text === null) return;

  url.searchParams.delete(PARAMETER);
  history.replaceState(history.state, "", url.href);

  // Any website can link to such an address. `loadChoices` ignores invalid choices.
  const { wasSignedIn, choices, view } = Object(parseJson(text));
  saveChoices({ ...Object(choices), ...loadChoices() });
  arrival.set({ wasSignedIn: wasSignedIn === true });
  if (location.hash === "" && String(view).startsWith("#/")) location.replace(String(view));
}
