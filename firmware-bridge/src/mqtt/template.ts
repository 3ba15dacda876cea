// Finds the JSON path in a template of Home Assistant. Templates are never run.

/** A guess, above the longest that Zigbee2MQTT makes. */
const LENGTH_MAX = 400;
/** `{{ value }}`, or a path such as `{{ value_json.air["co2"] }}`, without spaces. */
const TEMPLATE = /^\{\{value(?:_json((?:\.\w+|\[(?:\d+|"[\w.-]+"|'[\w.-]+')\])+))?\}\}$/;
const KEYS = /(?<=["'])[\w.-]+|\w+/g;
/** Spaces outside of keys, and the filters that leave a number nearly as it is. */
const NEEDLESS = /\| *(?:is_defined|float|round\(\d\))| (?![\w -]*["']\])/g;
/** Zigbee2MQTT translates a valve's action by a table. Its own word, "heat", is as good. */
const ACTION = /^\{% set values = \{[^}]*\} %\}\{\{ values\[(.+running_state.+)\] \}\}$/;
/** One value under a condition, and perhaps a word in its place. */
const GUARDED = /^\{% if ([^%]+) %\}(\{\{[^{}]+\}\})(?:\{% else %\}\w*)?\{% endif %\}$/;
/** The same in one expression, as mitsubishi2MQTT writes it. */
const INLINE = /^\{\{ (\S+) if \(([^()]+)\)(?: else '\w*')? \}\}$/;
const CHECK = /^(\S+)(?: is defined| is not none| in \[[^\]]*\]|\|length)$/;
/** A branch of a condition, and the number that it prints instead of the value. */
const BRANCH = /\{% (?:(?:el)?if \(([^%()]+)\)|else) %\}(?:[\d.]+(?=\{%))?|\{% endif %\}/g;
const LIMIT = /\|int [<>]=? [\d.]+/g;

/** The keys that lead to the value: none for the whole message. Undefined for a program. */
export function pathOfTemplate(template: unknown): readonly string[] | undefined {
  if (typeof template !== "string" || template.length > LENGTH_MAX) return undefined;
  const guarded = template.replace(INLINE, "{% if $2 %}{{ $1 }}{% endif %}");
  const [, condition, inner = template] = GUARDED.exec(guarded) ?? [];
  const path = plainPath(inner.replace(ACTION, "{{$1}}"));

  // A condition about another field may pick one of several senders on the topic.
  const isAboutValue = (check: string) => {
    const subject = CHECK.exec(check)?.[1];
    const keys = subject === "value_json" ? [] : plainPath(`{{${subject}}}`);
    return keys?.every((key, at) => key === path?.[at]);
  };
  return (condition?.split(" and ") ?? []).every(isAboutValue) ? path : undefined;
}

/** Also reads a template that only keeps a setpoint within limits. The reported value counts. */
export function pathOfSetpoint(template: unknown): readonly string[] | undefined {
  if (typeof template !== "string" || template.length > LENGTH_MAX) return undefined;

  const checks = [...template.matchAll(BRANCH)].flatMap(([, check]) => check ?? []);
  const condition = checks.join(" and ").replace(LIMIT, " is defined");
  const unlimited = `{% if ${condition} %}${template.replace(BRANCH, "")}{% endif %}`;
  return pathOfTemplate(template) ?? pathOfTemplate(unlimited);
}

function plainPath(template: string): readonly string[] | undefined {
  const found = TEMPLATE.exec(template.replace(NEEDLESS, ""));
  return found ? (found[1]?.match(KEYS) ?? []) : undefined;
}
