import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import test from "node:test";
import { folder, PROGRAM, run, writeConfig } from "../support/cli-harness.ts";

const missing = (shell: string) =>
  spawnSync(shell, ["--version"]).error === undefined ? false : `needs ${shell}`;

/** Returns the completions that bash offers for the last of these words. */
function completeInBash(words: readonly string[]): readonly string[] {
  const script = `
    source <("${process.execPath}" "${PROGRAM}" completion bash)
    COMP_WORDS=(${words.map((word) => `"${word}"`).join(" ")})
    COMP_CWORD=${words.length - 1}
    complete -p watercooler >/dev/null || exit 1
    _watercooler
    printf '%s\\n' "\${COMPREPLY[@]}"`;
  const text = execFileSync("bash", ["--norc", "-uc", script], { encoding: "utf8" });
  return text.split("\n").filter((line) => line !== "");
}

test("bash completes commands, subcommands and options", { skip: missing("bash") }, () => {
  assert.deepEqual(completeInBash(["watercooler", "sta"]), ["status"]);
  assert.deepEqual(completeInBash(["watercooler", "ro"]), ["rooms"]);
  assert.ok(completeInBash(["watercooler", ""]).includes("watch"));
  assert.deepEqual(completeInBash(["watercooler", "people", "re"]), ["remove", "rename"]);
  assert.deepEqual(completeInBash(["watercooler", "doctor", "config", "--j"]), ["--json"]);
  assert.deepEqual(completeInBash(["watercooler", "completion", "z"]), ["zsh"]);
  assert.deepEqual(completeInBash(["watercooler", "rooms", "--nod"]), ["--node"]);
  // When the script offers nothing, bash falls back to completing file names.
  assert.deepEqual(completeInBash(["watercooler", "up", "--config", "./w"]), []);
});

test("zsh completes subcommands", { skip: missing("zsh") }, async (context) => {
  const { stdout } = await run(["completion", "zsh"]);
  const script = writeConfig(join(folder(context), "_watercooler"), stdout);
  // zsh can only complete in its line editor, so this calls the function as the editor does.
  const commands = `
    autoload -Uz compinit && compinit -D && source ${script}
    compset() {}; compadd() { print -l -- $matches }
    words=(watercooler people re); CURRENT=3
    eval $_comps[watercooler]`;
  assert.match(execFileSync("zsh", ["-fc", commands], { encoding: "utf8" }), /^remove\nrename$/m);
});

test("completion --json prints the script as one JSON document", async () => {
  for (const shell of ["bash", "zsh"]) {
    const { code, stdout } = await run(["completion", shell, "--json"]);
    assert.equal(code, 0);
    const document = JSON.parse(stdout);
    assert.equal(document.shell, shell);
    for (const word of ["up", "demo", "status", "rooms", "network", "watch", "config"]) {
      assert.ok(document.script.includes(word), word);
    }
  }
});
