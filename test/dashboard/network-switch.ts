import type { Page, WebSocketRoute } from "playwright-core";

/** Returns switches for the page's connection to the API. Its own files still load. */
export async function addNetworkSwitch(page: Page) {
  let state: "connected" | "cut" = "connected";
  const sockets: WebSocketRoute[] = [];
  await page.route("**/v1/**", (route) => (state === "cut" ? route.abort() : route.fallback()));
  await page.routeWebSocket("**/v1/live", (socket) => {
    if (state === "cut") return void socket.close();

    socket.connectToServer();
    sockets.push(socket);
  });

  const cut = async () => {
    state = "cut";
    for (const socket of sockets.splice(0)) await socket.close();
  };
  const restore = () => {
    state = "connected";
  };
  return { cut, restore };
}
