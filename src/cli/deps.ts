import type { Config } from "#config/config";
import type { Loaded } from "#config/load";
import type { BackupDocument, BackupJob } from "#daemon/backup/back-up";
import type { RestoreDocument, RestoreOver } from "#daemon/backup/restore";
import type { Joined, JoinOptions } from "#daemon/join";
import type { NodeRunOptions } from "#daemon/service/run-service";
import type { DemoOptions } from "#demo/demo";

/**
 * Gives commands access to the terminal, the environment and this machine's node. `main.ts` passes
 * it to them. The functions throw an ExitError if they fail.
 */
export interface CliDeps {
  readonly version: string;
  stdout(text: string): void;
  stderr(text: string): void;
  readonly hints: CommandHints;
  /** Whether standard output is a terminal. */
  readonly isTty: boolean;
  /** The width of the terminal; 0 without one. */
  readonly columns: number;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly hostname: string;
  readonly homedir: string;
  readonly cwd: string;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** Runs a node until `signal` aborts. Returns the exit code. */
  runNode(config: Config, options: NodeRunOptions): Promise<number>;
  /** Runs the demo office until `signal` aborts. Returns the exit code. */
  runDemo(options: DemoOptions): Promise<number>;
  joinOffice(config: Config, options: JoinOptions): Promise<Joined>;
  backup(loaded: Loaded, options: BackupRequest): Promise<BackupDocument>;
  restore(path: string, dataDir: string, over: RestoreOver): Promise<RestoreDocument>;
}

/** Respells the commands in a text for people. Never use it on data, such as JSON or CSV. */
export interface CommandHints {
  /** Whether the program is that of the Debian package. Then no text changes. */
  readonly isPackage: boolean;
  /** For a text about this machine's node, which needs no sudo. */
  local(text: string): string;
  /** For a text about any Pi. A command with sudo is for an installed one, and stays. */
  office(text: string): string;
}

/** The part of a backup's job that the command decides. */
type BackupRequest = Omit<BackupJob, "dataDir" | "configPath" | "name" | "version" | "wallMs">;
