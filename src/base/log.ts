// The interface through which all code writes to the system log.

export type LogLevel = "debug" | "info" | "warn" | "error";

/**
 * Audit events are also written to the system log, with this message. The log's rate limit
 * (`limited-log.ts`) never drops them.
 */
export const AUDIT_MESSAGE = "audit event";

/** Fields never contain the names or full MAC addresses of registered people, or any secrets. */
export interface Log {
  write(level: LogLevel, message: string, fields?: Readonly<Record<string, string | number>>): void;
}

export const silentLog: Log = { write: () => {} };
