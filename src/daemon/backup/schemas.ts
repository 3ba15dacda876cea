// The query of a backup's download, and the request and response with which the backup command asks
// a node to copy its databases.

import * as v from "valibot";
import { optionalField } from "#feature/fields";

const history = v.picklist(["with", "without"]);

export const backupQuery = v.strictObject({
  history: optionalField(history, "Set this to `without` to leave out past readings."),
});

export const backupBody = v.pipe(
  v.strictObject({
    id: v.pipe(
      v.string(),
      v.regex(/^[0-9a-f]{16}$/),
      v.description(
        "An ID of 16 random hexadecimal digits. The copies are written to `backup-ID` in the " +
          "data folder.",
      ),
    ),
    history,
  }),
  v.examples([{ id: "5f0c2a9d41b7e836", history: "with" }]),
);
export type BackupBody = v.InferOutput<typeof backupBody>;

export const backupCopiesSchema = v.object({
  done: v.pipe(
    v.boolean(),
    v.description(
      "Whether the copies are complete. If this is false, send the same request again.",
    ),
  ),
});
export type BackupCopiesDocument = v.InferOutput<typeof backupCopiesSchema>;
