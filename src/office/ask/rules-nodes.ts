import type { Intent } from "./intent.ts";
import { PLACE, type QuestionRule, TIME } from "./rule.ts";
import type { Sentence } from "./sentence.ts";

const ANY_TROUBLE = /^(?:wrong|problem|issue|alert|warning|trouble|errado|aviso|needs attention)/;
const DEAD = /^(?:dead|mort[oa]|parad[oa])$|of life$|de vida$/;
const SENSOR = /^(?:(?:which |what |que )?sensor|detector|detetor|thermometer|termometro|measure$)/;
/** "Does the lab have", but not "what does the sensor say". */
const HAS = /^(?:has|have|measure|got|installed|list|(?:is |are )?there|tem|temos|ha|existem?)$/;

/** Whether Pis and sensors work, and which ones there are. */
export const NODE_RULES: readonly QuestionRule[] = [
  {
    // "Which rooms have a CO2 sensor", "list the sensors"
    needs: [["nodes"]],
    takes: [...PLACE, "kind", "rooms", "self", "not", "ideal", "should"],
    isAlone: true,
    applies: (said) =>
      said.matches(SENSOR) &&
      said.kinds.length < 2 &&
      // "Which sensors haven't reported"
      (said.has("kind") || !said.has("not")) &&
      !said.has("source", "why", "how", "was", "howMany") &&
      // "What does the CO2 sensor say"
      (said.matches(HAS) || said.matches(/\bsensore?s$/)) &&
      (said.matches(HAS) || said.isList),
    means: ({ where, kind }) => ({ type: "sensors", where, kind }),
  },
  {
    needs: [["nodes", "broken"]],
    takes: [
      ...([...PLACE, "works", "broken", "nodes", "device", "howMany", "howLong", "when"] as const),
      ...(["anyone", "not", "self", "most", "trend", "howOften", ...TIME] as const),
    ],
    // "Is anybody down there" is about people, and "my laptop is broken" about no Pi.
    applies: (said) =>
      said.has("nodes") ||
      !(
        said.has("anyone") ||
        (said.has("device") && !isAboutAll(said)) ||
        (said.has("time") && said.has("unknown"))
      ),
    // "Is the open space dead": the Pi, or nobody there?
    means: (said) => ({
      ...nodes(said),
      isAboutPeople: !said.has("nodes") && DEAD.test(said.first("broken")?.text ?? ""),
      isAboutRooms: !said.has("nodes") && said.matches(ANY_TROUBLE),
      // "How long has it been online"
      isAboutHardware: said.has("howLong") && said.has("works") && !said.has("broken", "not"),
      isList: said.has("which", "all") && !said.has("broken", "not", "be", "was", "works", "trend"),
    }),
  },
  {
    // "Is the CO2 sensor in the lab broken", "does the thermometer work"
    needs: [["broken", "works"], ["kind"]],
    takes: [...PLACE, "not", "works", "broken", "nodes"],
    // "Battery status of the sensors" asks for a value.
    applies: (said) =>
      said.kind !== "voltage" &&
      (said.matches(SENSOR) || (said.has("nodes") && said.has("broken"))),
    means: (said) => ({ ...nodes(said), kind: said.first("kind")?.kind }),
  },
  {
    // "Is the door counter working"
    needs: [["passes"], ["broken", "works", "source"]],
    takes: [...PLACE, "not", "nodes", "broken", "works", "when"],
    means: nodes,
  },
  {
    // "Is the kitchen online"
    needs: [["works"], ["roomName"]],
    applies: (said) => said.matches(/^(?:online|connected|reachable|responding|reporting)$/),
    means: nodes,
  },
];

function nodes(said: Sentence): Extract<Intent, { type: "nodes" }> {
  const isPerfect = said.has("time") && said.matches(/\bbeen\b|^tem (?:estado|sido)$/);
  // "When did it last report" names no time.
  const isPast = said.isPast && (said.span !== undefined || said.has("howOften"));
  return { type: "nodes", where: said.where, isPast: isPast || isPerfect };
}

/** "Are any devices down" */
function isAboutAll(said: Sentence): boolean {
  return said.matches(/^(?:devices|dispositivos)$/) && !said.has("self", "iam", "person");
}
