// Explains to the author of a program why a connection or a request has failed.

import { SocketRefused } from "../node/live-socket.ts";
import { UntrustedCertificate } from "../node/pi-socket.ts";
import { OfficeError } from "./office-error.ts";

export function refusal(url: string, status: number, problem: unknown): OfficeError {
  const { detail }: { detail?: unknown } = Object(problem);
  const message =
    typeof detail === "string"
      ? detail
      : `${url} responded with HTTP ${status}. Check that this address belongs to a Pi.`;
  return new OfficeError("refused", message, { status, problem });
}

/** Explains why no connection to `url` has opened. Without a `cause`, nothing responded in time. */
export function connectionFailure(url: string, cause?: unknown): OfficeError {
  if (cause instanceof SocketRefused) return refusal(url, cause.status, cause.document);
  if (cause instanceof UntrustedCertificate) {
    const advice =
      'If "sudo watercooler status" on a Pi shows the same fingerprint, pass that certificate to ' +
      'connect() as the option "certificate".';
    return new OfficeError("untrusted", `${cause.message} ${advice}`);
  }

  const { code = "ETIMEDOUT" }: { code?: string } = cause === undefined ? {} : Object(cause);
  const message =
    `Can't reach a Pi at ${url} (${code}). Check the address, and that the Pi is running. ` +
    "If you use a token, the address must also accept HTTPS.";
  return new OfficeError("unreachable", message, { cause });
}

export function unconfirmed(request: string, cause: unknown): OfficeError {
  const message =
    `The connection ended before the Pi responded to ${request}. The request may have been ` +
    "carried out, so check its result before you send it again.";
  return new OfficeError("unconfirmed", message, { cause });
}

export function closed(): OfficeError {
  return new OfficeError("closed", "The client has been closed. Call connect() to open a new one.");
}
