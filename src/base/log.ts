// The interface through which all code writes to the system log.

export type LogLevel = "debug" | "info" | "warn" | "error";

/** The message of the lines that repeat the audit log. Those lines are never held back. */
export const AUDIT_MESSAGE = "audit event";

/** Fields never contain the names or full MAC addresses of registered people, or any secrets. */
export interface Log {
  write(level: LogLevel, message: string, fields?: Readonly<Record<string, string | number>>): void;
}

export const silentLog: Log = { write: () => {} };
