// The length limit that the dashboard's name fields share.

/** The most characters in the name of a person or an API token. */
export const NAME_LENGTH_MAX = 40;
