// Keeps an HTTPS page from sending requests to a Pi that has lost power.
//
// Such a page can only fail over through its own host name, because the browser has only accepted
// the certificate for that name. A browser opens six connections for each name, and a request to a
// Pi without power blocks one of them for up to two minutes, even if it is aborted. WebSockets don't
// count towards that limit. So after the page has lost its live socket, it "knocks" with a
// WebSocket, and its requests wait for the result.
//
// The requests of the few seconds before the page noticed the loss may already block all six
// connections. So for a while, later requests take a "detour" through other connections.

export const IS_HTTPS = location.protocol === "https:";

/** An operating system stops trying to connect after little more than two minutes. */
const DETOUR_MS = 150_000;

let detour: { readonly options: RequestInit; readonly endsMs: number } | undefined;

/** Whether the latest knock has ended in time, which shows that a request won't hang either. */
let hasKnockEnded = Promise.resolve(true);

/** Opens a WebSocket without a token, only to see whether the connection hangs. */
export function knock(url: string, timeoutMs: number): void {
  const socket = new WebSocket(url);
  hasKnockEnded = new Promise((resolve) => {
    // A private office refuses the socket, which also shows that a Pi is there.
    socket.onopen = () => resolve(true);
    socket.onclose = () => resolve(true);
    setTimeout(resolve, timeoutMs, false);
  });
  void hasKnockEnded.then(() => socket.close());
}

/** Lets all later requests through. Call this when the page has a live socket again. */
export function forgetKnock(): void {
  hasKnockEnded = Promise.resolve(true);
}

/** Keeps later requests to the page's origin from waiting behind those that were sent so far. */
export function startDetour(): void {
  // Browsers keep separate connections for requests with and without cookies, so use the others.
  const credentials = detourOptions()?.credentials === "omit" ? "same-origin" : "omit";
  // Chromium's cache makes a request wait up to 20 seconds for an earlier one with the same URL.
  const options: RequestInit = { credentials, cache: "no-store" };
  detour = { options, endsMs: performance.now() + DETOUR_MS };
}

function detourOptions(): RequestInit | undefined {
  return detour && performance.now() < detour.endsMs ? detour.options : undefined;
}

/** Like `fetch`, but rejects instead of sending a request to the page's origin that would hang. */
export async function fetchUnlessSilent(url: string, init: RequestInit): Promise<Response> {
  if (new URL(url, location.href).origin !== location.origin) return fetch(url, init);
  if (!(await hasKnockEnded)) throw new Error(`No Pi answers at ${location.origin}.`);

  return fetch(url, { ...init, ...detourOptions() });
}
