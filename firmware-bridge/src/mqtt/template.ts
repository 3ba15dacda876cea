// Extracts the JSON path from a Home Assistant template. For example, `{{ value_json.air.co2 }}`
// becomes `["air", "co2"]`. Templates are untrusted Jinja programs, so we never execute them, and
// only recognise a few common forms.
//
// A "guard" is a condition around the value, such as `{% if value_json.co2 is defined %}`.

/** This limit is a guess. It exceeds the longest template that Zigbee2MQTT generates. */
const LENGTH_MAX = 400;
/** `{{ value }}`, or a path such as `{{ value_json.air["co2"] }}`, without spaces. */
const TEMPLATE = /^\{\{value(?:_json((?:\.\w+|\[(?:\d+|"[\w.-]+"|'[\w.-]+')\])+))?\}\}$/;
/** Matches each key of a path, such as `air` and `co2` in `.air["co2"]`. */
const KEYS = /(?<=["'])[\w.-]+|\w+/g;
/** The parts that we ignore: spaces outside of keys, and filters that barely change a number. */
const NEEDLESS = /\| *(?:is_defined|float|round\(\d\))| (?![\w -]*["']\])/g;
/** Zigbee2MQTT's lookup table for a valve's action. We use the raw word, such as "heat". */
const ACTION = /^\{% set values = \{[^}]*\} %\}\{\{ values\[(.+running_state.+)\] \}\}$/;
/** Matches `{% if CONDITION %}{{ VALUE }}{% endif %}`, optionally with a word as the fallback. */
const GUARDED = /^\{% if ([^%]+) %\}(\{\{[^{}]+\}\})(?:\{% else %\}\w*)?\{% endif %\}$/;
/** Matches `{{ VALUE if (CONDITION) }}`, which is how mitsubishi2MQTT writes a guard. */
const INLINE = /^\{\{ (\S+) if \(([^()]+)\)(?: else '\w*')? \}\}$/;
/** Matches a condition that only checks that a value is present or valid. */
const CHECK = /^(\S+)(?: is defined| is not none| in \[[^\]]*\]|\|length)$/;
/** Matches an if, elif, else or endif tag, and any constant that replaces the value there. */
const BRANCH = /\{% (?:(?:el)?if \(([^%()]+)\)|else) %\}(?:[\d.]+(?=\{%))?|\{% endif %\}/g;
/** Matches a comparison with a limit, such as `|int > 16`. */
const LIMIT = /\|int [<>]=? [\d.]+/g;

/**
 * Returns the keys that lead to the value. An empty list means the whole message, and undefined
 * means that the template is too complex.
 */
export function pathOfTemplate(template: unknown): readonly string[] | undefined {
  if (typeof template !== "string" || template.length > LENGTH_MAX) return undefined;

  // Rewrite an inline guard as a block, and then separate the guard from the value inside it.
  const guarded = template.replace(INLINE, "{% if $2 %}{{ $1 }}{% endif %}");
  const [, condition, inner = template] = GUARDED.exec(guarded) ?? [];
  const path = plainPath(inner.replace(ACTION, "{{$1}}"));

  // Only accept conditions about the value itself. A condition about another field may select one
  // of several senders on the topic, so ignoring it would mix up their values.
  const isAboutValue = (check: string) => {
    const subject = CHECK.exec(check)?.[1];
    const keys = subject === "value_json" ? [] : plainPath(`{{${subject}}}`);
    return keys?.every((key, index) => key === path?.[index]);
  };
  return (condition?.split(" and ") ?? []).every(isAboutValue) ? path : undefined;
}

/** Like `pathOfTemplate`, but also accepts a template that clamps a value. We ignore its limits. */
export function pathOfSetpoint(template: unknown): readonly string[] | undefined {
  if (typeof template !== "string" || template.length > LENGTH_MAX) return undefined;

  // Merge all branches into one guard, in which each comparison only checks for presence. For
  // example, `{% if (value_json.t|int > 16) %}{{ value_json.t }}{% else %}16{% endif %}` becomes
  // `{% if value_json.t is defined %}{{ value_json.t }}{% endif %}`.
  const checks = [...template.matchAll(BRANCH)].flatMap(([, check]) => check ?? []);
  const condition = checks.join(" and ").replace(LIMIT, " is defined");
  const unlimited = `{% if ${condition} %}${template.replace(BRANCH, "")}{% endif %}`;
  return pathOfTemplate(template) ?? pathOfTemplate(unlimited);
}

/** Returns the keys in a template without a guard, such as `{{ value_json.air.co2 | float }}`. */
function plainPath(template: string): readonly string[] | undefined {
  const found = TEMPLATE.exec(template.replace(NEEDLESS, ""));
  return found ? (found[1]?.match(KEYS) ?? []) : undefined;
}
