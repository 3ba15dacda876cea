// Lists all top-level commands with their descriptions. A command's own file is loaded on demand,
// so running one command doesn't load the others.

import type { DefineCommand } from "./options.ts";

interface ListedCommand {
  readonly name: string;
  readonly description: string;
  /** Loads the command's file, which defines its arguments, its options and its action. */
  load(): Promise<DefineCommand>;
}

/** The commands, grouped by their headings in the help. */
export const COMMAND_LIST: Readonly<Record<string, readonly ListedCommand[][]>> = {
  Run: [
    inFile(() => import("./commands/machine/up.ts"), {
      up: "run Watercooler on this computer",
      demo: "try Watercooler with a simulated office",
    }),
  ],
  Office: [
    inFile(() => import("./commands/office/status.ts"), {
      status: "show the status of every Pi, and any problems",
    }),
    inFile(() => import("./commands/office/alerts.ts"), {
      alerts: "list current and past alerts, or silence an alert",
    }),
    inFile(() => import("./commands/office/rooms.ts"), {
      rooms: "list rooms with their latest readings, or edit a room",
    }),
    inFile(() => import("./commands/office/targets.ts"), {
      targets: "list and set the rooms' targets, such as today's temperature",
    }),
    inFile(() => import("./commands/office/thermostats.ts"), {
      thermostats: "list thermostats, or change their mode, temperatures or hours",
    }),
    inFile(() => import("./commands/office/history.ts"), {
      history: "chart, compare or import the rooms' past readings",
    }),
    inFile(() => import("./commands/office/report.ts"), {
      report: "summarise room usage, air quality and heating for a week or month",
    }),
    inFile(() => import("./commands/office/watch.ts"), {
      watch: "stream live changes until you press Ctrl-C",
    }),
    inFile(() => import("./commands/devices/devices.ts"), {
      devices: "list and manage sensors, plugs and other devices",
    }),
    inFile(() => import("./commands/send/send.ts"), {
      send: "send readings from the command line or from a script",
    }),
    inFile(() => import("./commands/office/actuators.ts"), {
      actuators: "list, explain and switch heaters, fans and other actuators",
    }),
    inFile(() => import("./commands/office/people.ts"), {
      people: "show who is in the office, or register a phone or laptop",
    }),
    inFile(() => import("./commands/office/network.ts"), {
      network: "list, name and watch the hosts on your network",
    }),
    inFile(() => import("./commands/office/settings.ts"), {
      settings: "view, change, export and import your office's settings",
    }),
    inFile(() => import("./commands/office/ask.ts"), {
      ask: "ask a question about your office in plain language",
    }),
    inFile(() => import("./commands/query/query.ts"), {
      query: "query your office's present and past with SQL",
    }),
    inFile(() => import("./commands/office/mcp.ts"), {
      mcp: "run an MCP server that connects an AI assistant to your office",
    }),
  ],
  Access: [
    inFile(() => import("./commands/access/login.ts"), {
      login: "sign in as an administrator, or with an API token",
      logout: "sign out on this computer",
    }),
    inFile(() => import("./commands/access/admins.ts"), {
      admins: "list and manage administrators, and reset passwords",
    }),
    inFile(() => import("./commands/access/tokens.ts"), {
      tokens: "list and manage API tokens and share links",
    }),
    inFile(() => import("./commands/access/audit-log.ts"), {
      "audit-log": "show who signed in, and who changed what",
    }),
  ],
  "Manage Pis": [
    inFile(() => import("./commands/members/pis.ts"), {
      pis: "list, add, remove, replace, update and restart Pis",
    }),
    inFile(() => import("./commands/members/join.ts"), {
      join: "join an office with a join code, or create a new office",
    }),
  ],
  "This computer": [
    inFile(() => import("./commands/machine/backup.ts"), {
      backup: "back up or restore a Pi's data and private key",
    }),
    inFile(() => import("./commands/machine/doctor.ts"), {
      doctor: "check this computer for problems and suggest fixes",
    }),
    inFile(() => import("./commands/machine/completion.ts"), {
      completion: "print a shell completion script for bash or zsh",
    }),
  ],
};

/** Lists the commands of one file. The compiler checks that each of them has a description. */
function inFile<Name extends string>(
  file: () => Promise<{ readonly commands: Readonly<Record<Name, DefineCommand>> }>,
  descriptions: Readonly<Record<NoInfer<Name>, string>>,
): ListedCommand[] {
  return (Object.keys(descriptions) as Name[]).map((name) => ({
    name,
    description: descriptions[name],
    load: async () => (await file()).commands[name],
  }));
}
