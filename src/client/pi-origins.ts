// Guesses which of a Pi's addresses a client can reach, based on the address at which it has found
// the office. For example, someone who works from home can only reach the Pi's VPN address. That
// first address is called the "page" here, although a program has one too.

/** Matches origins such as "http://localhost:8080", "http://127.0.0.1" and "http://[::1]". */
const LOOPBACK = /\/\/(?:(?:[\w.-]+\.)?localhost|127\.[\d.]+|\[::1\])(?::\d+)?$/;
/** Matches Tailscale's range, 100.64.0.0/10. Our subnet library is too large for the dashboard. */
const TAILNET = /\/\/100\.(?:6[4-9]|[7-9]\d|1[01]\d|12[0-7])\./;

type Page = Pick<URL, "origin" | "protocol" | "hostname">;

interface ListedPi {
  readonly state: string;
  readonly api: readonly string[];
}

/**
 * Whether a page can use a URL without giving up its protection. An HTTPS page never uses HTTP. A
 * page on localhost may be using an SSH tunnel, so it stays on localhost. The Pi's other addresses
 * would bypass the tunnel, and could lead to a stranger's machine.
 */
export function isAsPrivateAs(url: string, page: Page): boolean {
  if (LOOPBACK.test(page.origin) && !LOOPBACK.test(url)) return false;
  return url.startsWith(`${page.protocol}//`);
}

/** Returns up to two of a Pi's API URLs that this page should try, with the best one first. */
export function originsFor(api: readonly string[], page: Page): readonly string[] {
  const urls = api.filter((url) => isAsPrivateAs(url, page));

  const inTailnet = urls.find((url) => TAILNET.test(url));
  if (inTailnet !== undefined && page.hostname.endsWith(".ts.net")) return [inTailnet];

  // An address that starts like the page's address is most likely in the same network.
  const [closest] = [...urls].sort(
    (left, right) => commonPrefixLength(right, page) - commonPrefixLength(left, page),
  );
  // A name without a domain can come from the office's router or from Tailscale's MagicDNS.
  const isShortName = !/[.:]/.test(page.hostname);
  const candidates = isShortName ? [closest, inTailnet] : [closest];
  return [...new Set(candidates)].filter((url) => url !== undefined);
}

/** Returns the origins of all Pis in random order, but with the online Pis first. */
export function rankOrigins(pis: Iterable<ListedPi>, page: Page): readonly string[] {
  return [...pis]
    .map((pi) => ({ pi, rank: Math.random() + (pi.state === "online" ? 0 : 1) }))
    .sort((left, right) => left.rank - right.rank)
    .flatMap(({ pi }) => originsFor(pi.api, page));
}

/** Counts the leading parts that a URL's address has in common with the page's address. */
function commonPrefixLength(url: string, { origin }: Page): number {
  // For example, "http://10.0.0.5:80" has the parts 10, 0, 0, 5 and 80.
  const partsOf = (text: string) => text.replace(/^\w+:\/\//, "").split(/[.:]/);
  const pageParts = partsOf(origin);
  const firstDifference = partsOf(url).findIndex((part, index) => part !== pageParts[index]);
  return firstDifference === -1 ? pageParts.length : firstDifference;
}
