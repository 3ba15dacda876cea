import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { inRepository } from "../support/repository.ts";

const CARDS = inRepository("deploy/cards/");
export const EXAMPLE_TABLE = join(CARDS, "cards.example.csv");
export const JOIN_CODE = "01234-56789-ABCDE-FGHJK-MNPQR-STVWX-YZ012-34567";

/** A folder with the files that the script needs, and a function that runs it. */
export function cardMaker(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-cards-"));
  context.after(() => rmSync(folder, { recursive: true }));
  const put = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const deb = put("watercooler_0.1.0_arm64.deb", "a package");
  const key = put("key.pub", "ssh-ed25519 AAAAC3Nz admin@desk\n");
  const out = join(folder, "out");
  const make = (table: string, ...more: readonly string[]) => {
    const args = [
      table,
      "--join",
      JOIN_CODE,
      "--deb",
      deb,
      "--ssh-key",
      key,
      "--out",
      out,
      ...more,
    ];
    return spawnSync(process.execPath, [join(CARDS, "make-cards.mjs"), ...args], {
      encoding: "utf8",
      env: { ...process.env, TZ: "Europe/Berlin" },
    });
  };
  return { put, out, make };
}
