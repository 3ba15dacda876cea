// The size limits for floor plan pictures, which are stored in parts. Every Pi holds all pictures,
// and a single Pi may have written all of them, which comes to about 800 kB.

/** After base64 encoding, a part has to fit into one value of an LWW map. */
export const PART_BYTES_MAX = 3_000;
export const PARTS_MAX = 16;
export const PICTURES_MAX = 12;
export const PICTURE_BYTES_MAX = PARTS_MAX * PART_BYTES_MAX;
