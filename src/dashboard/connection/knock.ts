// Keeps an HTTPS page from sending requests to a Pi that has lost power.
//
// Such a page can only fail over through its own host name, because the browser has only accepted
// the certificate for that name. A browser opens six connections for each name, and a request to a
// Pi without power blocks one of them for up to two minutes, even if it is aborted. WebSockets don't
// count towards that limit. So after the page has lost its live socket, it "knocks" with a
// WebSocket, and its requests wait for the result.

export const IS_HTTPS = location.protocol === "https:";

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

/** Like `fetch`, but rejects instead of sending a request to the page's origin that would hang. */
export async function fetchUnlessSilent(url: string, init: RequestInit): Promise<Response> {
  const isForHome = new URL(url, location.href).origin === location.origin;
  if (isForHome && !(await hasKnockEnded)) throw new Error(`No Pi answers at ${location.origin}.`);

  return fetch(url, init);
}
