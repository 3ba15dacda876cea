/** Maelstrom's protocol (jepsen-io/maelstrom, doc/protocol.md): one JSON object per line. */
export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** A message's payload. Only `type` is always present. */
export interface Body {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** Error codes of the protocol. All of them mean that the operation did not happen. */
export const ERROR = {
  notSupported: 10,
  temporarilyUnavailable: 11,
  malformedRequest: 12,
  abort: 14,
} as const;

/** Thrown to answer a request with an error. */
export class RequestError extends Error {
  constructor(
    readonly code: (typeof ERROR)[keyof typeof ERROR],
    message: string,
  ) {
    super(message);
  }
}

/** Parses a line, or returns undefined if it is not a message. */
export function parseEnvelope(line: string): Envelope | undefined {
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch {
    return undefined;
  }
  if (!isObject(parsed) || !isObject(parsed.body)) return undefined;
  const { src, dest, body } = parsed;
  if (typeof src !== "string" || typeof dest !== "string") return undefined;
  const { type } = body;
  return typeof type === "string" ? { src, dest, body: { ...body, type } } : undefined;
}

export function areTexts(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
