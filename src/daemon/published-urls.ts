// Chooses the URLs of this Pi's API that the other Pis are told about.

import { reachOf } from "#base/id";

type ListUrls = () => readonly string[];

/**
 * A Pi without a network connection only has loopback addresses. It keeps publishing its former
 * ones, because the other Pis only accept dashboards that were loaded from a known address.
 */
export function keepNetworkUrls(listCurrent: ListUrls): ListUrls {
  let networkUrls: readonly string[] | undefined;
  return () => {
    const urls = listCurrent();
    if (!urls.every(isLoopbackUrl)) networkUrls = urls;
    return networkUrls ?? urls;
  };
}

function isLoopbackUrl(url: string): boolean {
  const [, host = ""] = /\/\/\[?(.*?)\]?:\d+$/.exec(url) ?? [];
  return reachOf(host) === "loopback";
}
