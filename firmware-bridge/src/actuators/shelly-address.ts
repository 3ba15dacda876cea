// A Shelly's address setting, which is a host with an optional port. Port 443 means HTTPS.

const HTTPS_PORT = /:443$/;
/** The URL of a device's web page, which people copy from their browser's address bar. */
const COPIED_URL = /^(https?):\/\/([^/]+)(?:\/(?:#.*)?)?$/;

/** Turns a copied URL into an address, and leaves any other text as it is. */
export function tidyAddress(typed: string): string {
  const [, scheme, host] = COPIED_URL.exec(typed.trim()) ?? [];
  if (host === undefined) return typed;
  return scheme === "https" && !/:\d+$/.test(host) ? `${host}:443` : host;
}

/** Leaves out the port for HTTPS, so that both addresses of a device are equal. */
export function bareAddress(address: string): string {
  return address.replace(HTTPS_PORT, "");
}

/** Returns where to send the first request. */
export function originOf(address: string): string {
  return `${HTTPS_PORT.test(address) ? "https" : "http"}://${address}`;
}
