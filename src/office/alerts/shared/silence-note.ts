/** The longest note that a silence can have, in characters. */
export const NOTE_LENGTH_MAX = 200;
