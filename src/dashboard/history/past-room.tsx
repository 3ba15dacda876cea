// The name of a room in the history or in a report. Both also include rooms that have been deleted,
// which no longer have a page to link to.

import { useMemo } from "preact/hooks";
import { withQuery } from "../browser/address.ts";
import { roomHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";

/** Returns the keys of the office's rooms. The set stays the same while only readings change. */
export function usePresentRooms(office: LiveOffice): ReadonlySet<string> {
  const keys = [...office.rooms.keys()];
  return useMemo(() => new Set(keys), [keys.join()]);
}

interface Props {
  readonly room: string;
  readonly name: string;
  readonly presentRooms: ReadonlySet<string>;
  /** The query of the link to the room's page. */
  readonly query?: Parameters<typeof withQuery>[1];
}

export function PastRoom({ room, name, presentRooms, query = {} }: Props) {
  if (!presentRooms.has(room)) return <>{name}</>;
  return <a href={withQuery(roomHref(room), query)}>{name}</a>;
}
