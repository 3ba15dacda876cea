// The offices that the demo can simulate, by size.

import { LARGE_OFFICE } from "./large.ts";
import { SMALL_OFFICE } from "./small.ts";

export const OFFICES = { small: SMALL_OFFICE, large: LARGE_OFFICE };
export type OfficeSize = keyof typeof OFFICES;
