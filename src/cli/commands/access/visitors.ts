// When the first administrator is created, these options and questions decide what visitors (people
// who haven't signed in) can see and do.

import { Option } from "commander";
import { PEOPLE_VISIBILITIES, VISITOR_ROLES } from "#config/shared/visitor-access";
import { hasKeyboard, readLine } from "../../prompt.ts";

export interface VisitorOptions {
  readonly visitors?: string;
  readonly peopleAndHosts?: string;
}

export const VISITORS_OPTION = new Option(
  "--visitors <access>",
  "set what people on the office network can do without signing in",
).choices(VISITOR_ROLES);

export const PEOPLE_OPTION = new Option(
  "--people-and-hosts <visibility>",
  "set whether visitors and API tokens can see people and hosts",
).choices(PEOPLE_VISIBILITIES);

const VISITORS_QUESTION = `What can people on the office network do without signing in?
  use   View the dashboard, adjust targets, take rooms, and register their own phone (default)
  view  View the dashboard, but change nothing
  none  Nothing`;

const PEOPLE_QUESTION = `Can visitors and API tokens see who is in, and the hosts on the network?
  shown   Yes (default)
  hidden  No, only administrators can`;

/** Asks for the choices that aren't in `given`. Without a terminal, it asks nothing. */
export async function askAboutVisitors(given: VisitorOptions) {
  if (!hasKeyboard()) return given;

  return {
    visitors: given.visitors ?? (await choose(VISITORS_QUESTION, VISITOR_ROLES)),
    peopleAndHosts: given.peopleAndHosts ?? (await choose(PEOPLE_QUESTION, PEOPLE_VISIBILITIES)),
  };
}

/** Returns undefined for an empty answer, which leaves the setting as it is. */
async function choose(question: string, choices: readonly string[]): Promise<string | undefined> {
  process.stderr.write(`\n${question}\n`);
  // Here, "shown" means that the typing is visible, unlike that of a password.
  const typed = await readLine("Type your choice, or press Enter to skip", "shown");
  const answer = typed.trim().toLowerCase();
  if (answer === "") return undefined;
  return choices.includes(answer) ? answer : choose(question, choices);
}
