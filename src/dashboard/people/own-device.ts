import type { CallerDocument } from "#office/people/schemas";
import { Shared } from "../browser/shared.ts";
import type { WriteResult } from "../connection/requests.ts";

/** The device that shows this page, as a Pi sees it. Undefined until a Pi was asked. */
export const ownDevice = new Shared<WriteResult<CallerDocument> | undefined>(undefined);

/** The name that this device has just got back by itself, until the user has read that. */
export const restoredName = new Shared<string | undefined>(undefined);
