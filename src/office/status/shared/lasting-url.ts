/** An IP address, a name in `.local`, or one without a domain. */
const ONE_MACHINE = /^(?:[\d.]+|\[.*\]|[^.]+|.*\.local)$/;

/**
 * The URL for links that people keep: the office's, which any Pi answers, instead of that of one
 * Pi. Other names stay, because they may lead to a proxy for people outside the office.
 */
export function lastingUrl(url: string, officeUrl: string | null | undefined): string {
  return officeUrl && ONE_MACHINE.test(new URL(url).hostname) ? officeUrl : url;
}
