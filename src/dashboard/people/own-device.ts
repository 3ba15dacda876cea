// Shared state about the phone or laptop on which the dashboard is open. It is written by
// registration.ts, which is loaded on demand.

import type { CallerDocument } from "#office/people/schemas";
import { Shared } from "../browser/shared.ts";
import type { WriteResult } from "../connection/requests.ts";

/** The Pi's response to the question of which device this is. Undefined until it arrives. */
export const ownDevice = new Shared<WriteResult<CallerDocument> | undefined>(undefined);

/** The name under which this device was automatically registered again, until dismissed. */
export const restoredName = new Shared<string | undefined>(undefined);
