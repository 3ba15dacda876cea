// The error with which `watercooler/client` reports every failure of a connection or a request.

export type OfficeErrorCode =
  /** No Pi responded in time, and nothing was changed. */
  | "unreachable"
  /** The certificate isn't trusted, so nothing was sent. */
  | "untrusted"
  /** The Pi responded with an HTTP error. */
  | "refused"
  /** The change was sent, but no response arrived. It may or may not have been carried out. */
  | "unconfirmed"
  /** The program has called `close`, and nothing was changed. */
  | "closed";

interface Details {
  readonly status?: number;
  readonly problem?: unknown;
  readonly cause?: unknown;
}

export class OfficeError extends Error {
  override readonly name = "OfficeError";
  /** The HTTP status, if the code is `refused`. */
  readonly status: number | undefined;
  /** The body of the refusal, which a Pi writes in the format of RFC 9457. */
  readonly problem: unknown;
  readonly code: OfficeErrorCode;

  constructor(code: OfficeErrorCode, message: string, { status, problem, cause }: Details = {}) {
    super(message, cause === undefined ? {} : { cause });
    this.code = code;
    this.status = status;
    this.problem = problem;
  }
}
