// The interface between commands and the process around them, which tests can replace.

import type { Program } from "#base/program";
import type { Config, Surroundings } from "#config/config";
import type { Loaded } from "#config/load";
import type { BackupJob } from "#daemon/backup/back-up";
import type { RestoreDocument, RestoreOver } from "#daemon/backup/restore";
import type { BackupDocument, SaveOptions } from "#daemon/backup/save";
import type { Joined, JoinOptions } from "#daemon/join";
import type { NodeRunOptions } from "#daemon/service/run-service";
import type { DemoOptions } from "#demo/demo";
import type { StreamedFile } from "#feature/operation";

/**
 * Gives commands access to the terminal, the environment and this machine's node. `main.ts` passes
 * it to them. The functions throw an ExitError if they fail.
 */
export interface CliDeps extends Surroundings {
  readonly version: string;
  stdout(text: string): void;
  /** Resolves when all output has been taken by its reader, such as the next command in a pipe. */
  flushStdout(): Promise<unknown>;
  stderr(text: string): void;
  readonly hints: CommandHints;
  /** Whether standard output is a terminal. */
  readonly isTty: boolean;
  /** The width of the terminal, or 0 if there is none. */
  readonly columns: number;
  readonly cwd: string;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
  /** Makes Ctrl-C end the process at once, even during a computation, instead of aborting `signal`. */
  restoreDefaultSignals(): void;
  /** Runs a node until `signal` aborts. Returns the exit code. */
  runNode(config: Config, options: NodeRunOptions): Promise<number>;
  /** Runs the demo office until `signal` aborts. Returns the exit code. */
  runDemo(options: DemoOptions): Promise<number>;
  joinOffice(config: Config, options: JoinOptions): Promise<Joined>;
  backup(loaded: Loaded, options: BackupRequest): Promise<BackupDocument>;
  /** Checks and saves the backup that `download` fetches from a Pi. */
  saveBackup(options: SaveOptions, download: () => Promise<StreamedFile>): Promise<BackupDocument>;
  restore(path: string, dataDir: string, ifDataExists: RestoreOver): Promise<RestoreDocument>;
}

/**
 * Adapts the commands that a message suggests to the way this program was started. Messages say
 * `watercooler …`, but that command only exists if the package is installed. Never use this on
 * data, such as JSON or CSV.
 */
export interface CommandHints {
  /** Whether the program was installed from the Debian package. If so, texts stay unchanged. */
  readonly isPackage: boolean;
  /** How the dashboard spells commands. For a clone, they are meant to be run in its folder. */
  readonly program: Program;
  /** How to start the program again from the same folder. It may contain a path. */
  readonly typed: string;
  /** Adapts a text about this machine's node, whose commands need no sudo. */
  local(text: string): string;
  /** Adapts a text about any Pi. Commands with sudo are meant for an installed Pi, and are kept. */
  office(text: string): string;
}

/** The fields of a `BackupJob` that the command provides. */
type BackupRequest = Omit<BackupJob, "dataDir" | "configPath" | "name" | "version" | "wallMs">;
