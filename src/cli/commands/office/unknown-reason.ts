// The explanations that commands print when the state of a host or a person is unknown.

import type { UnknownReason } from "#office/network/schemas";

const REASONS: Readonly<Record<UnknownReason, string>> = {
  "never-seen": "this host has never been seen on the network",
  "not-checked": "the first check for this host is still running",
  "not-scanned": "no Pi scans this host's subnet",
  "partly-scanned":
    "this host hasn't been seen yet, and the network is too large to scan completely",
  "subnet-changed": "the Pis are no longer in the subnet where they last saw this host",
  "no-replies": "nothing in this host's subnet replies to the Pis' scans",
  "no-pi": "no Pi is online in this host's subnet",
  "shared-address": "several hosts share this MAC address",
  "reporter-silent": "the router that saw this host has stopped reporting",
};

/** Explains why no Pi can tell whether a host or a person is here. Returns "" if a Pi can tell. */
export function whyUnknown({ reason }: { readonly reason?: UnknownReason | undefined }): string {
  return reason === undefined ? "" : REASONS[reason];
}
