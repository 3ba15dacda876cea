// Parses the output of `nft --json list ruleset` into the rules that rules.ts evaluates. That
// output includes the rules of firewalld, and its format is described in libnftables-json(5).
//
// A rule is a list of statements. Its conditions come first, and its action, the verdict, is last.
// For example, `tcp dport 22 accept` becomes:
//
//   { match: { op: "==", left: { payload: { protocol: "tcp", field: "dport" } }, right: 22 } },
//   { accept: null }
//
// Statements have many shapes. `Object(value)` lets us read a field that may be missing.

import * as v from "valibot";
import { parseJson } from "#base/text/json";
import {
  allOf,
  anyOf,
  type FirewallRule,
  isDropped,
  type Match,
  matchDestination,
  matchDevice,
  matchIf,
  matchSender,
  not,
  type Packet,
} from "./rules.ts";

const inTable = { family: v.string(), table: v.string() };
const chainSchema = v.object({
  ...inTable,
  name: v.string(),
  hook: v.optional(v.string()),
  policy: v.optional(v.picklist(["accept", "drop"]), "accept"),
});
const statementSchema = v.record(v.string(), v.unknown());
const itemSchema = v.object({
  chain: v.optional(chainSchema),
  rule: v.optional(v.object({ ...inTable, chain: v.string(), expr: v.array(statementSchema) })),
  set: v.optional(v.object({ ...inTable, name: v.string(), elem: v.optional(v.unknown()) })),
});
const rulesetSchema = v.object({ nftables: v.array(itemSchema) });

export type NftChain = v.InferOutput<typeof chainSchema>;
type Item = v.InferOutput<typeof itemSchema>;
type Statement = v.InferOutput<typeof statementSchema>;

/** A packet, with the rules and named sets of the table that it is passing through. */
interface PacketInTable {
  readonly packet: Packet;
  readonly items: readonly Item[];
}

/** The statements that aren't conditions, and so never stop a rule from matching. */
const UNCONDITIONAL = ["counter", "log", "accept", "drop", "reject", "return", "jump", "goto"];

/**
 * Returns the input chain that is certain to drop or reject the packet, which is the first of a new
 * IPv4 connection. Conditions that we can't evaluate count as "maybe". Returns undefined if there
 * is no such chain, or if the text isn't a valid ruleset.
 */
export function droppingChain(json: string, packet: Packet): NftChain | undefined {
  const ruleset = v.safeParse(rulesetSchema, parseJson(json));
  if (!ruleset.success) return undefined;

  const allItems = ruleset.output.nftables;
  const inputChains = allItems
    .flatMap(({ chain }) => chain ?? [])
    .filter(({ hook, family }) => hook === "input" && ["ip", "inet"].includes(family));

  return inputChains.find(({ family, table, name, policy }) => {
    const items = allItems.filter(({ rule, set }) => {
      const place = rule ?? set;
      return place?.family === family && place.table === table;
    });
    return isDropped(chainsOf({ packet, items }), name, policy);
  });
}

function chainsOf(context: PacketInTable): Map<string, FirewallRule[]> {
  const chains = new Map<string, FirewallRule[]>();
  for (const { chain, expr } of context.items.flatMap(({ rule }) => rule ?? [])) {
    const rules = chains.get(chain) ?? [];
    rules.push(...expandVerdictMap(expr).map((statements) => parseRule(statements, context)));
    chains.set(chain, rules);
  }
  return chains;
}

/** Turns a rule with a verdict map, such as `ct state vmap { ... }`, into one rule for each key. */
function expandVerdictMap(statements: readonly Statement[]): (readonly Statement[])[] {
  const last = statements.at(-1);
  if (last?.vmap === undefined) return [statements];

  const before = statements.slice(0, -1);
  const { key: left, data } = Object(last.vmap);
  const pairs: unknown = Object(data).set;
  // We don't read named maps, so assume that this one may accept the packet.
  if (!Array.isArray(pairs)) return [[...statements, { accept: null }]];

  return pairs.map(([right, verdict]) => [
    ...before,
    { match: { op: "==", left, right } },
    verdict,
  ]);
}

function parseRule(statements: readonly Statement[], context: PacketInTable): FirewallRule {
  const matches = statements.map((statement): Match => {
    if (statement.match !== undefined) return matchExpression(statement.match, context);
    return UNCONDITIONAL.some((name) => name in statement) ? "yes" : "maybe";
  });
  return { match: allOf(matches), action: actionOf(statements.at(-1) ?? {}) };
}

function actionOf(statement: Statement): FirewallRule["action"] {
  if ("accept" in statement || "queue" in statement) return "accept";
  if ("drop" in statement || "reject" in statement) return "drop";
  if ("return" in statement) return "return";

  const kind = (["jump", "goto"] as const).find((name) => name in statement);
  return kind && { kind, chain: String(Object(statement[kind]).target) };
}

function matchExpression(expression: unknown, context: PacketInTable): Match {
  const { op, left, right } = Object(expression);
  // The left side can have a bit mask, as in `tcp flags & (syn | ack)`. Our packet only has SYN
  // set, so having no mask is the same as having the mask "syn".
  const [operand = left, mask = "syn"] = Object(left)["&"] ?? [];
  const hasMask = operand !== left;
  const field = fieldOf(operand);

  // For example, `udp dport 53` never matches TCP, not even with `!=`.
  const [header] = field.split(" ");
  const otherProtocol = context.packet.protocol === "tcp" ? "udp" : "tcp";
  if ([otherProtocol, "ip6", "icmp", "icmpv6", "igmp"].includes(header ?? "")) return "no";
  if (!["==", "!=", "in"].includes(op)) return "maybe";

  const match = anyOf(
    valuesOf(right, context).map((value) => {
      if (field === "tcp flags") return matchFlags(mask, value);
      return hasMask ? "maybe" : matchValue(field, value, context.packet);
    }),
  );
  // Except with `in`, a list of flags means all of them together. We have treated them as
  // alternatives, so we can't be sure.
  if (field === "tcp flags" && op !== "in" && Array.isArray(right)) return "maybe";
  return op === "!=" ? not(match) : match;
}

/**
 * Returns the packet field that an expression reads, such as "tcp dport", or "" if it's unknown.
 */
function fieldOf(expression: unknown): string {
  const { payload, meta, ct } = Object(expression);
  if (payload !== undefined) return `${payload.protocol} ${payload.field}`;
  if (meta !== undefined) return `meta ${meta.key}`;
  return ct === undefined ? "" : `ct ${ct.key}`;
}

/** Lists the alternatives on the right side of a comparison. An unknown set yields undefined. */
function valuesOf(right: unknown, context: PacketInTable): readonly unknown[] {
  if (Array.isArray(right)) return right.flatMap((alternative) => valuesOf(alternative, context));
  if (typeof right === "string" && right.startsWith("@")) {
    const named = context.items.find(({ set }) => `@${set?.name}` === right)?.set;
    return named === undefined ? [undefined] : valuesOf(named.elem ?? [], context);
  }

  // `prefix` is a subnet, `set` is a list such as { 80, 443 }, and `elem` wraps a single value.
  const { set, elem, prefix } = Object(right);
  if (prefix !== undefined) return [`${prefix.addr}/${prefix.len}`];
  const inner = set ?? elem?.val;
  return inner === undefined ? [right] : valuesOf(inner, context);
}

/**
 * Compares the masked TCP flags with `value`. The first packet of a connection only has SYN set, so
 * the mask leaves either SYN or 0.
 */
function matchFlags(mask: unknown, value: unknown): Match {
  if (typeof value !== "string" && value !== 0) return "maybe";
  return matchIf(value === (JSON.stringify(mask).includes('"syn"') ? "syn" : 0));
}

function matchValue(field: string, value: unknown, packet: Packet): Match {
  if (field.endsWith(" dport")) return matchPort(value, packet);
  if (typeof value !== "string") return "maybe";

  switch (field) {
    case "meta l4proto":
    case "ip protocol":
      return matchIf(value === packet.protocol);
    case "meta nfproto":
      return matchIf(value === "ipv4");
    case "meta iif":
    case "meta iifname":
      return matchDevice(packet, value);
    case "ip saddr":
      return matchSender(packet, value);
    case "ip daddr":
      return matchDestination(packet, value);
    case "ct state":
      return matchIf(value === "new");
    case "ct status":
      return value === "dnat" ? "no" : "maybe";
    default:
      return "maybe";
  }
}

function matchPort(value: unknown, { port }: Packet): Match {
  const [first, last] = Object(value).range ?? [value, value];
  return typeof first === "number" ? matchIf(port >= first && port <= last) : "maybe";
}
