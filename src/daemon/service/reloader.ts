// Reloads the configuration file by restarting the node inside the running process. A full restart
// briefly closes all connections, but it applies every setting.
//
// If the new configuration is invalid, or the node can't start with it, the old one stays active.

import type { Log } from "#base/log";
import type { Result } from "#base/result";
import type { Config } from "#config/config";
import type { RunningNode } from "../start-node.ts";

/** After "refused", the node runs with its old configuration. After "failed", it isn't running. */
export type ReloadOutcome = "reloaded" | "refused" | "failed";

/** Owns the running node, and replaces it at each reload. */
export class Reloader {
  /** Undefined while the node starts, stops or reloads. */
  node: RunningNode | undefined;
  /** The configuration of the last successful start. It stays set during a reload. */
  activeConfig: Config | undefined;
  /** The reason why the latest configuration was rejected. Undefined if it is active. */
  refusal: string | undefined;
  /** Reads the configuration again. The error has one line for each mistake. */
  private readonly load: () => Promise<Result<Config, readonly string[]>>;
  private readonly logOf: (config: Config) => Log;
  private readonly startNode: (config: Config) => Promise<Result<RunningNode>>;

  constructor(
    load: () => Promise<Result<Config, readonly string[]>>,
    logOf: (config: Config) => Log,
    startNode: (config: Config) => Promise<Result<RunningNode>>,
  ) {
    this.load = load;
    this.logOf = logOf;
    this.startNode = startNode;
  }

  async start(config: Config): Promise<Result<RunningNode>> {
    const started = await this.startNode(config);
    if (!started.ok) return started;

    this.activeConfig = config;
    this.node = started.value;
    return started;
  }

  /** Restarts the node with the file's current content. Calls must not overlap. */
  async reload(): Promise<ReloadOutcome> {
    const { activeConfig: config, node } = this;
    if (config === undefined || node === undefined) return "failed";

    const loaded = await this.load();
    if (!loaded.ok) return this.refuse(config, loaded.error);
    // The data folder is locked and open, so it can't change while the process runs.
    if (loaded.value.dataDir !== config.dataDir) {
      return this.refuse(config, [
        `The data folder can't be changed by a reload. Run "sudo systemctl restart ` +
          'watercooler" instead.',
      ]);
    }

    this.node = undefined;
    await node.stop();
    const started = await this.start(loaded.value);
    if (started.ok) {
      this.refusal = undefined;
      this.logOf(loaded.value).write("info", "Reloaded the configuration.");
      return "reloaded";
    }

    const restored = await this.start(config);
    this.refuse(config, [started.error]);
    if (restored.ok) return "refused";

    this.logOf(config).write(
      "error",
      "Watercooler couldn't start with the previous configuration either.",
      {
        reason: restored.error,
      },
    );
    return "failed";
  }

  async stop(): Promise<void> {
    const { node } = this;
    this.node = undefined;
    await node?.stop();
  }

  private refuse(config: Config, lines: readonly string[]): "refused" {
    this.refusal = lines[0];
    for (const line of lines) {
      this.logOf(config).write("error", `The new configuration was rejected: ${line}`);
    }
    return "refused";
  }
}
