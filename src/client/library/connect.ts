// The entry point of `watercooler/client`, with which other people's programs follow an office.

import { ConnectedOffice } from "./connected-office.ts";
import type { ConnectOptions, Office } from "./office.ts";

export type * from "./documents.ts";
export type * from "./office.ts";
export { OfficeError, type OfficeErrorCode } from "./office-error.ts";

/**
 * Connects to the office at `url`, such as `http://watercooler.local`, and resolves once its live
 * lists have arrived. It rejects with an `OfficeError` if that first connection fails. From then
 * on, the client moves to another Pi whenever it has to, until you call `close`.
 */
export async function connect(url: string, options: ConnectOptions = {}): Promise<Office> {
  return new ConnectedOffice(url, options).open();
}
