// Reads the commands that the README shows, so that tests run exactly what a reader would type.
import { readFileSync } from "node:fs";
import { marked, type Token, type Tokens } from "marked";
import { inRepository } from "./repository.ts";

const PROMPT = "$ ";
/** An indented block has no language. */
const SHELL_LANGUAGES = ["", "sh", "bash"];

/**
 * Returns the commands in a section of the README, in order, and without their comments. They come
 * from indented blocks, from fenced shell blocks, and from the prompts in `console` blocks. Each
 * line is one command, and placeholders such as `CODE` are left as they are.
 *
 * @param heading - The text of the heading, such as "Try it". The section ends at the next heading
 *   of any level, so "Watercooler" selects only the introduction.
 * @param page - Another Markdown file to read instead of the README.
 * @throws If there is no such section, or if it contains no commands.
 */
export function readmeCommands(heading: string, page = "README.md"): string[] {
  const commands: string[] = [];
  let currentHeading = "";

  const tokens = marked.lexer(readFileSync(inRepository(page), "utf8"));
  marked.walkTokens(tokens, (token) => {
    if (token.type === "heading") currentHeading = token.text;
    if (isCode(token) && currentHeading === heading) commands.push(...commandsOf(token));
  });

  if (commands.length === 0) throw new Error(`${page} has no commands under "${heading}".`);
  return commands;
}

const isCode = (token: Token): token is Tokens.Code => token.type === "code";

function commandsOf({ text, lang = "" }: Tokens.Code): string[] {
  const lines = text
    .split("\n")
    .map((line) => line.replace(/(^|\s)# .*/, "").trim())
    .filter((line) => line !== "");

  if (SHELL_LANGUAGES.includes(lang)) return lines;
  if (lang !== "console") return [];
  return lines.filter((line) => line.startsWith(PROMPT)).map((line) => line.slice(PROMPT.length));
}
