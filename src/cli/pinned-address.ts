import { promises as dns, type LookupAddress } from "node:dns";
import { isIP, type LookupFunction } from "node:net";

type FindAddresses = (host: string) => Promise<LookupAddress[]>;

/**
 * Keeps a command with one Pi. Any Pi answers to the office's name, but only the Pi that took a
 * change is sure to show it at once.
 */
export class PinnedAddress {
  private addresses: Promise<LookupAddress[]> | undefined;
  private answered: LookupAddress | undefined;

  constructor(private readonly find: FindAddresses = (host) => dns.lookup(host, { all: true })) {}

  /** The option `lookup` of a connection. It asks the system only once. */
  readonly lookup: LookupFunction = (host, options, done) => {
    this.addresses ??= this.find(host);
    this.addresses.then(
      (found) => {
        const usable = this.answered ? [this.answered] : found;
        if (options.all) done(null, usable);
        else done(null, usable[0]?.address ?? "", usable[0]?.family);
      },
      (error) => done(error, ""),
    );
  };

  /** Notes the IP address that has answered. The first one stays. */
  pin(address: string | undefined): void {
    if (address !== undefined) this.answered ??= { address, family: isIP(address) };
  }

  /** Lets the next connection find another Pi, after this one was lost. */
  release(): void {
    this.addresses = undefined;
    this.answered = undefined;
  }
}
