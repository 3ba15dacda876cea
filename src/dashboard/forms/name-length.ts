/** The longest name of a person that a form takes, in characters. */
export const NAME_LENGTH_MAX = 40;
