// Defines how commands and the daemon report failure to the program that started them.

/** The exit codes of the program. Scripts and systemd rely on them. */
export const EXIT = {
  done: 0,
  failed: 1,
  usage: 2,
  unreachable: 69,
  notAllowed: 77,
  badConfiguration: 78,
} as const;

/** Ends the program with an exit code. The message says what happened, then what to do. */
export class ExitError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}
