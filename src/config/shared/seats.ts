// The limit for the number of seats in a room, which the API, the settings file and forms share.

export const SEATS_MAX = 1_000;
