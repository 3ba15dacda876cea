// The size limits for floor plan pictures. A picture is too large for one replicated value, so it
// is stored in parts. The limits are low because every Pi holds all pictures, which can add up to
// about 800 kB in base64.

/** In base64, this becomes 4,000 bytes, which fits into the 4 KiB of a replicated value. */
export const PART_BYTES_MAX = 3_000;
export const PARTS_MAX = 16;
export const PICTURES_MAX = 12;
export const PICTURE_BYTES_MAX = PARTS_MAX * PART_BYTES_MAX;
