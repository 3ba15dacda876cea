// Defines how a Pi responds after it has been removed from its office.

/** The message that a removed Pi logs, and returns for every request. */
export const REMOVED =
  "This Pi has been removed from the office. To add it again, create a join code on another " +
  'Pi, and run "sudo watercooler join CODE" on this Pi.';

/** The HTTP status with which a removed Pi responds: "Gone". */
export const REMOVED_STATUS = 410;
