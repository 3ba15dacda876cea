import { ENGLISH } from "./english.ts";
import type { Language } from "./language.ts";
import { PORTUGUESE } from "./portuguese.ts";

/** If two languages explain a question equally well, the first one is used. */
export const LANGUAGES: readonly Language[] = [ENGLISH, PORTUGUESE];

export const ASK_LANGUAGES = LANGUAGES.map(({ name }) => name);
