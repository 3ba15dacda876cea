import { PLACE, type QuestionRule, qualityOf } from "./rule.ts";

const CLOSE = /^(?:close|shut|fecho|(?:posso )?fechar)$/;

const REMEDY = /midifi|headphones|earplugs/;

const SWITCH_OFF = /\b(?:off|down|lower)\b|^deslig|^baixa/;

/** What to do about the air, the heating or how somebody feels. */
export const ADVICE_RULES: readonly QuestionRule[] = [
  {
    needs: [["self"], ["quality"]],
    takes: [...PLACE, "kind"],
    // "Que frio", but not "que janelas estão abertas"
    applies: (said) => said.roomCount === 0 && said.kind !== "contact",
    means: (said) => {
      // "Somewhere cool, I'm melting"
      const self = said.terms.findIndex(({ tags }) => tags.includes("self"));
      const felt = said.terms.slice(self).find(({ tags }) => tags.includes("quality"));
      const { kind, side } = { ...qualityOf(said), ...felt };
      return { type: "advice", about: "feeling", kind, side, where: said.where };
    },
  },
  {
    // "Did opening the window help"
    needs: [["was"], ["window"], ["help", "trend", "works", "broken"]],
    takes: [...PLACE, "kind", "act"],
    applies: (said) => said.isPastTense,
    means: ({ kind = "co2", where }) => ({ type: "trend", kind, where }),
  },
  {
    // "Is the ventilation adequate": a yes to "should we air" would mean no.
    needs: [["window"], ["works", "enough", "how"]],
    takes: PLACE,
    applies: (said) => said.matches(/^ventila(?:tion|cao)$/) && !said.has("should"),
    means: ({ where }) => ({ type: "reading", kind: "co2", where, isRated: true }),
  },
  {
    // "Should we turn the heating down"
    needs: [["should"], ["heating", "set"]],
    takes: [...PLACE, "act", "most", "broken", "trend"],
    applies: (said) => said.matches(/^(?:down|lower|reduce|baixar|diminuir)$/),
    means: ({ where }) => ({
      type: "advice",
      about: "heating",
      kind: "temperature",
      side: "above",
      where,
    }),
  },
  {
    // "A free room with decent light"
    needs: [["find", "free"], ["works", "enough"], ["kind"]],
    takes: ["room", "purpose"],
    applies: ({ kind }) => kind === "co2" || kind === "light",
    means: ({ kind = "co2", where }) => {
      return { type: "find", quality: { kind, side: kind === "co2" ? "below" : "above" }, where };
    },
  },
  {
    // "Can I close the window"
    needs: [["should", "lockUp"], ["kind"]],
    takes: [...PLACE, "act", "quality", "works", "gone"],
    isOneKind: false,
    applies: (said) =>
      (said.matches(CLOSE) ||
        (said.matches(/^(?:closed|leave|keep)$/) && said.has("should") && !said.has("lockUp"))) &&
      said.matches(/^(?:window|janela)s?$/),
    means: ({ where }) => ({ type: "advice", about: "closing", kind: "co2", side: "above", where }),
  },
  {
    needs: [
      ["should", "window", "heating"],
      ["window", "heating"],
    ],
    takes: [...PLACE, "should", "act", "quality", "find", "help", "last", "kind"],
    // "Should I turn the heating off" asks for its state.
    applies: (said) =>
      (said.has("should", "window") ||
        said.matches(/^(?:jacket|jumper|sweater|cardigan|casaco)$/)) &&
      !said.terms.some(({ text }) => SWITCH_OFF.test(text)),
    means: (said) => ({
      type: "advice",
      ...(said.has("heating")
        ? { about: "heating", kind: "temperature", side: "below" }
        : { about: "window", kind: "co2", side: "above" }),
      where: said.where,
    }),
  },
  {
    // "Should I bring headphones", "do we need a humidifier"
    needs: [["should"], ["quality"]],
    takes: [...PLACE, "act", "purpose"],
    applies: (said) => said.isYesNo && REMEDY.test(said.first("quality")?.text ?? ""),
    means: (said) => ({
      type: "reading",
      kind: qualityOf(said).kind,
      where: said.where,
      is: said.side,
    }),
  },
  {
    // "The lab is stuffy, what can we do"
    needs: [["tips"], ["roomName"]],
    takes: ["quality", "self", "works", "act", "everyone", "kind", "trend"],
    means: (said) => {
      const { where } = said;
      if (said.kind === "co2" || said.kind === "contact")
        return { type: "advice", about: "window", kind: "co2", side: "above", where };
      if (!said.has("quality")) return { type: "room", where, isRated: true };
      return { type: "advice", about: "feeling", ...qualityOf(said), where };
    },
  },
];
