// Searches the texts that users read for terms that docs/glossary.md has replaced. Many of these
// words also have an ordinary meaning, so each pattern only matches the retired one.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import test from "node:test";
import { catalogueFiles } from "#catalogue-files";
import { catalogueTexts } from "../support/catalogue-texts.ts";

const ROOT = new URL("../../", import.meta.url);

interface RetiredTerm {
  readonly pattern: RegExp;
  readonly use: string;
  /** A phrase that the pattern must match, so that a broken pattern can't go unnoticed. */
  readonly example: string;
}

function retired(pattern: RegExp, use: string, example: string): RetiredTerm {
  return { pattern, use, example };
}

const EVERYWHERE = [
  retired(
    /\b(an|each|every|switch(es|ed)?( the)?|room's) outputs?\b(?! (file|folder|format|pin))/i,
    "actuator",
    "Switch an output",
  ),
  retired(/\b(and|of|the|all|its|no) outputs\b/i, "actuators", "sensors and outputs"),
  retired(/\busual (and saving )?temperatures?\b/i, "comfort temperature", "Usual temperature"),
  retired(/(?<!-)\bsaving temperatures?\b/i, "eco temperature", "the saving temperature"),
  retired(/\bhead start\b/i, "early start", "Head start"),
  retired(/\blongest run\b/i, "maximum run time", "Longest run"),
  retired(/\bshortest run\b/i, "minimum run time", "Shortest run"),
  retired(/\bshortest pause\b/i, "minimum off time", "Shortest pause"),
  retired(/\bby hand\b/i, "manual override, or manually", "switched on by hand"),
  retired(/\b(an|manual|person's) order\b(?! of)|\bits orders\b/i, "manual override", "an order"),
  retired(/\b(a|the|its) wish\b|\bwishes\b/i, "desired state", "its wish"),
  retired(/\b(the|its|their|safety|within) bounds\b/i, "safety limits", "within its bounds"),
  retired(/\ban old value\b|\bhas old values\b|\bvalue is old\b/i, "stale reading", "an old value"),
  retired(/\b(a|new|the|its) finds?\b/i, "discovered device", "New finds"),
  retired(
    /\bsearch(es|ed|ing)? (of )?(the|a|its|their|this) (subnet|network)s?\b(?! for)/i,
    "scan",
    "searches its subnet",
  ),
  retired(/\b(subnet|network) (search|is(n't| not)? searched)\b/i, "scan", "a subnet search"),
  retired(/\btake-?overs?\b|\b(stands?|stood|standing) in for\b/i, "failover", "a takeover"),
  retired(/\bstand-ins?\b/i, "fake", "a stand-in"),
  retired(/\brivals?\b/i, "competing controller", "a rival"),
  retired(
    /\b(network|office|mesh) (is|was) (cut|divided)\b(?! (off|into))/i,
    "network partition",
    "The network is divided",
  ),
  retired(/\ba (cut|divided) (network|office|mesh)\b/i, "network partition", "a divided office"),
  retired(
    /\b(went|goes|gone) back to ((the|its) \w+ )?(version|release)\b/i,
    "roll back",
    "It went back to version 0.4.0",
  ),
  retired(/\b(Pi|update) (went|goes) back\b(?! (to|online))/i, "roll back", "The Pi went back."),
  retired(/(?<!for a |free )\btrials?\b/i, "health check", "on trial"),
  retired(/\bdeeds?\b/i, "audit event", "a deed"),
  retired(/\bthe log of (changes|who)\b|\bAccess > Log\b/i, "audit log", "the log of changes"),
  retired(/\bshare of (the )?(space|entries)\b/i, "quota", "its share of space"),
  retired(/\bhiccups?\b/i, "transient fault", "a hiccup"),
  retired(/\b(under|in|to|[Oo]pen) Setup\b|\bSetup [>›]/, "Settings", "under Setup"),
  retired(/\bunder Connections\b|[>›] Connections\b/, "Integrations", "Settings > Connections"),
  retired(
    /\b(access|view|push|admin) links?\b|\blinks? (between|to other) (two |the )?(Pis|nodes)\b/i,
    "API token, share link or connection",
    "links between Pis",
  ),
  retired(/\b(unknown|watched) devices\b(?!["”?])/i, "host", "3 unknown devices"),
  retired(/\blost contact\b/i, "offline", "Lost contact"),
  retired(/\be-mail/i, "email", "by e-mail"),
  retired(/\b(some|any|every)body\b/i, "someone, anyone or everyone", "Somebody is in"),
  retired(/\b(Pi's|cloned|worn|full) cards?\b(?! (on|in) the)/i, "SD card", "a cloned card"),
  retired(/\bfor good\b(?! \w)/i, "permanently", "It is deleted for good."),
  retired(/\w+ [›→»] (Access|Rules|Notifications|Integrations)\b/, '">"', "Settings › Access"),
];

/** The pages for contributors need these words, for example for mDNS and for the protocol. */
const FOR_USERS = [
  ...EVERYWHERE,
  retired(/\bannounce[sd]? (alerts|problems|advice|in Slack)\b/i, "notify", "It announces alerts"),
  retired(/\b(an|no|the) announcements?\b/i, "notification", "an announcement"),
];

/** The API, the configuration file and the code call a Pi a node, but the dashboard doesn't. */
const IN_CATALOGUES = [
  ...FOR_USERS,
  retired(/(?<![-.\w])(nodes?|origins?)\b(?![.:]\w)/i, "Pi", "This node is offline."),
  retired(/^(Setup|Outputs?)$/, "Settings or Actuators", "Setup"),
];

function read(path: string): string {
  return readFileSync(new URL(path, ROOT), "utf8");
}

/** Describes each retired term in a text, together with the term to use instead. */
function hitsIn(place: string, text: string, terms: readonly RetiredTerm[]): string[] {
  return terms.flatMap(({ pattern, use }) => {
    const [found] = pattern.exec(text) ?? [];
    return found === undefined ? [] : [`${place}: replace "${found}" with ${use}`];
  });
}

function hitsInLines(path: string, text: string, terms: readonly RetiredTerm[]): string[] {
  return text.split("\n").flatMap((line, index) => hitsIn(`${path}:${index + 1}`, line, terms));
}

/** Removes the table of renamed keys, inline code and markup. Line numbers stay the same. */
function proseOf(markdown: string): string {
  return markdown
    .replace(/^\|.*\| *Old key *\|.*\n(\|.*\n)+/m, (table) => table.replace(/.+/g, ""))
    .replace(/`[^`\n]+`/g, "X")
    .replace(/\]\([^)\n]*\)/g, "")
    .replace(/[*[]|\b_|_\b/g, "");
}

function assertNone(hits: readonly string[]): void {
  assert.ok(hits.length === 0, `These texts use retired terms:\n${hits.join("\n")}`);
}

test("each pattern matches its example", () => {
  for (const { pattern, example } of IN_CATALOGUES) assert.match(example, pattern);
});

test("the English catalogues use no retired terms", () => {
  const paths = Object.keys(catalogueFiles()).filter((path) => path.startsWith("en/"));
  assert.ok(paths.includes("en/common.json"));

  const hits = paths.flatMap((path) =>
    [...catalogueTexts(path)].flatMap(([key, text]) =>
      hitsIn(`${path} ${key}`, text.replace(/\{\{.*?\}\}/g, "X"), IN_CATALOGUES),
    ),
  );
  assertNone(hits);
});

test("the README and the manual, with its reference pages, use no retired terms", () => {
  const pages = readdirSync(new URL("docs", ROOT), { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".md"))
    .map((name) => `docs/${name}`);
  assert.ok(pages.includes("docs/commands.md") && pages.includes("docs/http.md"));

  const hits = ["README.md", ...pages].flatMap((path) => {
    const terms = path.startsWith("docs/internals/") ? EVERYWHERE : FOR_USERS;
    return hitsInLines(path, proseOf(read(path)), terms);
  });
  assertNone(hits);
});

test("the installer's messages use no retired terms", () => {
  const path = "deploy/install.sh";
  const withoutComments = read(path).replace(/^ *#.*/gm, "");
  assertNone(hitsInLines(path, withoutComments, FOR_USERS));
});
