import { nameKey } from "#mesh/tables/keys";
import { register } from "#mesh/tables/register";
import { noteText } from "./schemas.ts";

/** The note of each room. */
export const noteTable = register({
  name: "note",
  key: nameKey,
  schema: noteText,
  example: { key: "lab", value: "Wet paint" },
  lists: ["notes"],
});
