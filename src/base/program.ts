// The ways in which people start Watercooler, which the commands in our messages have to match.

export const INSTALLED_PROGRAM = "sudo watercooler";

/** None of these contains a path from the computer, so even visitors may see them. */
export const PROGRAMS = [
  INSTALLED_PROGRAM,
  "watercooler",
  "npx watercooler",
  "node bin/watercooler.js",
] as const;
export type Program = (typeof PROGRAMS)[number];
