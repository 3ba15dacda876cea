// Reads the systemd unit, so that tests and benchmarks run nodes with the settings that we ship.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { inRepository } from "./repository.ts";

const unit = readFileSync(inRepository("systemd/watercooler.service"), "utf8");

/** Returns the value of a directive, such as "UMask". Throws if the unit doesn't have it. */
export function readDirective(name: string): string {
  const [, value] = new RegExp(`^${name}=(.*)$`, "m").exec(unit) ?? [];
  return value ?? assert.fail(`The unit has no ${name}.`);
}

/** All variables of the unit. They make a node scan its networks, so only use them in a `Lan`. */
export const INSTALLED_ENV: Readonly<NodeJS.ProcessEnv> = Object.fromEntries(
  [...unit.matchAll(/^Environment="?(\w+)=(.*?)"?$/gm)].map(([, name, value]) => [name, value]),
);

/** The unit's settings for Node.js and glibc, which include the memory limit. */
export const RUNTIME_ENV: Readonly<NodeJS.ProcessEnv> = {
  ...INSTALLED_ENV,
  WATERCOOLER_INSTALLED: "no",
};
