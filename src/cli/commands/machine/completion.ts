// The command that prints a tab completion script for bash or zsh.

import { Argument, type Command } from "commander";
import type { Cli } from "../../cli.ts";
import type { CommandFile } from "../../options.ts";

export const commands = {
  completion(command, run) {
    command
      .addArgument(new Argument("<shell>").choices(["bash", "zsh"]))
      .option("--json", "print the result as JSON")
      .addHelpText("after", "\nExample:\n  source <(watercooler completion bash)")
      .action(run(completion));
  },
} satisfies CommandFile;

function completion(cli: Cli, shell: string, _: object, command: Command): void {
  // zsh can run bash's completion scripts once `bashcompinit` is loaded.
  const setUp = shell === "zsh" ? "autoload -Uz bashcompinit && bashcompinit\n" : "";
  const script = setUp + completionScript(command.parent ?? command);
  cli.report({ shell, script }, script);
}

/** Generates the bash completion script from the definitions of the commands. */
export function completionScript(program: Command): string {
  return `_watercooler() {
  local typed="" offered="" at
  for ((at = 1; at < COMP_CWORD; at++)); do
    case "\${COMP_WORDS[at]}" in -*) break ;; esac
    typed="\${typed:+$typed }\${COMP_WORDS[at]}"
  done
  case "$typed" in
${generateCases(program, []).join("\n")}
    *) offered="--help" ;;
  esac
  COMPREPLY=($(compgen -W "$offered" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
complete -o default -F _watercooler watercooler
`;
}

/**
 * Returns a `case` branch for a command and for each of its subcommands, with the words that can
 * follow it. `path` holds the words that lead to the command.
 */
function generateCases(command: Command, path: readonly string[]): readonly string[] {
  const words = [
    ...command.commands.map((sub) => sub.name()),
    ...command.registeredArguments.flatMap(({ argChoices = [] }) => argChoices),
    ...command.options.flatMap(({ long }) => long ?? []),
    "--help",
  ];
  return [
    `    "${path.join(" ")}") offered="${words.join(" ")}" ;;`,
    ...command.commands.flatMap((sub) => generateCases(sub, [...path, sub.name()])),
  ];
}
