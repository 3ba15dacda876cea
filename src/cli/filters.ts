// The options that limit a command to a place or a period. They become the API's query parameters
// of the same names, so the Pi interprets them with the office's clock and time zone.

import { type Command, Option } from "commander";
import type * as v from "valibot";
import type { Cli } from "./cli.ts";
import { resolveTypedRoom } from "./room-names.ts";

const FILTER_NAMES = ["room", "floor", "building", "from", "to"] as const;

export type Filters = { readonly [Name in (typeof FILTER_NAMES)[number]]?: string };

/** Adds `--room`, `--floor` and `--building` to a command. */
export function addPlaceFilters(command: Command): Command {
  return command
    .option("--room <room>", "include only this room")
    .option("--floor <floor>", "include only this floor")
    .option("--building <building>", "include only this building");
}

/** Creates the `--from` option. The help mentions `ifOmitted` as its default. */
export function fromOption(ifOmitted?: string): Option {
  const help =
    `the start of the period in the office's time zone, such as 2026-11-21, "2026-11-21 08:00", ` +
    "08:00 for today, or -2h for 2 hours ago";
  return new Option("--from <time>", ifOmitted ? `${help} (default: ${ifOmitted})` : help);
}

/** Adds `--from` and `--to` to a command. */
export function addPeriod(command: Command, from = fromOption()): Command {
  return command
    .addOption(from)
    .option("--to <time>", "the end of the period, in the same format as --from (default: now)");
}

/** Adds the filters that the user has given to a path, which may already have a query. */
export async function applyFilters(cli: Cli, path: string, filters: Filters): Promise<string> {
  const query = new URLSearchParams();
  for (const name of FILTER_NAMES) {
    const value = filters[name];
    if (value === undefined) continue;
    query.set(name, name === "room" ? await resolveTypedRoom(cli, value) : value);
  }

  if (query.size === 0) return path;
  return `${path}${path.includes("?") ? "&" : "?"}${query}`;
}

/** Fetches those items of a list that match the user's filters. */
export async function fetchFiltered<const S extends v.GenericSchema>(
  cli: Cli,
  path: string,
  item: S,
  filters: Filters,
) {
  return cli.api.list(await applyFilters(cli, path, filters), item);
}

/** Returns the line for an empty list. `unfiltered` says that the office has no such items. */
export function explainEmpty(filters: Filters, unfiltered: string): string {
  const isFiltered = FILTER_NAMES.some((name) => filters[name] !== undefined);
  return isFiltered ? "Nothing matches your filters.\n" : unfiltered;
}
