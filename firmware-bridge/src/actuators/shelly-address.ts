// A Shelly's address setting, which people often copy from their browser's address bar.

/** A host with an optional port, or the URL of the device's web page. */
export const SHELLY_ADDRESS =
  /^(?:https?:\/\/)?(?:\[[0-9a-fA-F:.]+\]|[\w.-]+)(?::\d{1,5})?(?:\/(?:#[\w/-]{0,40})?)?$/;

/** Returns only the host and the port, so that all spellings of an address are equal. */
export function bareAddress(address: string): string {
  return address.replace(/^https?:\/\//, "").replace(/\/.*/, "");
}

/** Returns where to send the first request. An address from mDNS has no scheme, only a port. */
export function originOf(address: string): string {
  const host = bareAddress(address);
  const usesHttps = address.startsWith("https://") || host.endsWith(":443");
  return `${usesHttps ? "https" : "http"}://${host}`;
}
