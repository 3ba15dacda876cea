import type { Figures } from "./problem-types.ts";

/**
 * Returns the i18next option with which a problem's figure `variant` selects another wording, whose
 * key has that suffix. The type hides the option, because the compiler would otherwise only accept
 * the keys that have variants.
 */
export function variantOption({ variant }: Figures): object {
  return { context: variant };
}
