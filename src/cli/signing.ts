// Shows the person what she signs without having entered it. The Pi that offers it may be hacked.

import type { Change } from "#base/change";
import { roomKey } from "#base/text/room-name";
import { visibleJson } from "#base/text/visible-text";
import type { Cli } from "./cli.ts";

/** Call it before the changes are signed: a Pi can keep a signature and answer with an error. */
export function showChanges(cli: Cli, changes: readonly Change[]): void {
  for (const { key, value } of changes) {
    const what = value === undefined ? "delete" : visibleJson(value, 0);
    cli.stderr(`Signing ${visibleJson(key, 0).slice(1, -1)}: ${what}\n`);
  }
}

/** Shows changes that have no secret, and signs them. */
export function showAndSign(cli: Cli, changes: readonly Change[]): Promise<void> {
  showChanges(cli, changes);
  return cli.api.change(changes);
}

/** Returns the key that a Pi has found for a name, and shows it unless the person has typed it. */
export function shownKey(cli: Cli, typed: string, key: string): string {
  if (key !== roomKey(typed)) cli.stderr(`Taking "${typed}" for ${visibleJson(key, 0)}\n`);
  return key;
}
