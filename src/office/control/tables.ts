import * as v from "valibot";
import { MINUTE_MS } from "#base/time/time";
import { keyOfParts, nameKey, numberKey } from "#mesh/tables/keys";
import { ownTable } from "#mesh/tables/own-table";
import { register } from "#mesh/tables/register";
import { BY_HAND_MS_MAX, outputTable, receiptRecord } from "../devices/outputs/tables.ts";

/** Changes to keep of each output. About a day of a heater. */
export const RECEIPTS_MAX = 24;

/** The last changes of an output. A new one takes the place of the oldest. */
export const receiptTable = ownTable({
  name: "receipt",
  key: keyOfParts({ output: nameKey, place: numberKey(RECEIPTS_MAX - 1) }),
  record: receiptRecord,
});

const SPAN_ALLOWED = "switch it for a time from 1min to 7d";

/** The last request to switch an output by hand. `last-request.ts` says when it counts. */
export const switchTable = register({
  name: "switch",
  key: keyOfParts({ room: nameKey, output: nameKey }),
  schema: v.object({
    state: v.picklist(["on", "off", "auto"]),
    forMs: v.optional(
      v.pipe(
        v.number(),
        v.minValue(MINUTE_MS, SPAN_ALLOWED),
        v.maxValue(BY_HAND_MS_MAX, SPAN_ALLOWED),
      ),
    ),
    /** Shows how old the request is (`last-request.ts`). */
    ticket: v.string(),
  }),
  log: "with value",
  example: { key: { room: "lab", output: "heater" }, value: { state: "on", ticket: "" } },
});

export const CONTROL_TABLES = [outputTable, receiptTable, switchTable];
