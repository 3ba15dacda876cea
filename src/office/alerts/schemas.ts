import type * as v from "valibot";
import { problemSchema } from "#feature/problem-schema";

export const alertSchema = problemSchema;
export type AlertDocument = v.InferOutput<typeof alertSchema>;
