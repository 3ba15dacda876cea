import { EXIT, ExitError } from "#base/exit";
import type { Result } from "#base/result";
import type { Loaded } from "#config/load";
import type { CliDeps } from "./deps.ts";
import { forShell } from "./format.ts";
import type { LocalOptions } from "./options.ts";

/** Loads the configuration. The error has one line for each mistake. */
export async function tryLoad(
  deps: CliDeps,
  { config, data }: LocalOptions,
): Promise<Result<Loaded, readonly string[]>> {
  // Imported here because most commands need neither the parser nor the schema.
  const { loadConfig } = await import("#config/load");
  return loadConfig({ ...deps, dataDir: data, explicitPath: config });
}

/** Loads the configuration. Throws an ExitError with one line for each mistake. */
export async function load(deps: CliDeps, options: LocalOptions): Promise<Loaded> {
  const loaded = await tryLoad(deps, options);
  if (!loaded.ok) throw new ExitError(EXIT.badConfiguration, loaded.error.join("\n"));
  return loaded.value;
}

/** The options that a hint repeats, so that the next command is for the same node. */
export function sameNode({ config, data }: LocalOptions): string {
  const all = [
    ["--config", config],
    ["--data", data],
  ] as const;
  return all.map(([name, value]) => (value ? ` ${name} ${forShell(value)}` : "")).join("");
}
