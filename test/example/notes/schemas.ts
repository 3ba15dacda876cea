import * as v from "valibot";

export const noteText = v.pipe(v.string(), v.maxLength(200));
export const noteBody = v.strictObject({ text: noteText });

export const noteSchema = v.object({ room: v.string(), text: noteText });
export type NoteDocument = v.InferOutput<typeof noteSchema>;
