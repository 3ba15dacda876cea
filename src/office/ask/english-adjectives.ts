import type { Vocabulary } from "./language.ts";

type Adjectives = Pick<Vocabulary, "qualities" | "degrees" | "comparatives">;

export const ENGLISH_ADJECTIVES: Adjectives = {
  qualities: {
    temperature: {
      above: `
        hot, warm, heat, tropical,
        boiling, oven, sauna, furnace, roasting, sweating, baking, overheating,
        melting, heat up, heated up, warm up, warmed up, toasty, heating up, warming up
      `,
      below: `
        cold, cool, chilly, freezer, icebox, igloo, freezing, frozen, icy, cool down, cooled down,
        shivering, cold in, cooling down, cooling off, cool off, cooled off, like a fridge,
        like a freezer
      `,
    },
    humidity: {
      above: `
        humid, damp, muggy, sticky, moist, humid air, air humid, damp air, dehumidifier,
        risk of mould, risk of mold, mould risk, mold risk
      `,
      below: "dry, dry air, air dry, air is dry, air too dry, humidifier",
    },
    co2: {
      above: `
        stuffy, stale, bad air, air bad, stale air, air stale, airless, no air, suffocating,
        headache, sleepy, drowsy, cant breathe, yawning, air is awful, air awful, air is terrible,
        air terrible, air is bad, awful air, falling asleep
      `,
      below: `
        fresh, fresh air, air fresh, good air, air good, well ventilated, ventilated, aired,
        air last good, air last fresh
      `,
    },
    sound: {
      above: `
        noisy, loud, cant focus, cant concentrate, cant hear, cant think, distracting, racket,
        headphones, earplugs
      `,
      below: `
        quiet, silent, silence, calm, peaceful, peace, quite room, quietly, no noise, without noise,
        not noisy, not too loud, quieted down, quietened down, calmed down, quiet down, not so loud,
        not loud, not so noisy, not too noisy, hate noise
      `,
    },
    light: {
      above: "bright, sunny, well lit",
      below: "dark, dim, gloomy",
    },
    contact: {
      above: "closed, shut",
      below: `
        open, opened, left open, ajar, wide open, any open windows, any open doors,
        open windows anywhere
      `,
    },
  },
  degrees: {
    temperature: {
      above: `
        warmest, hottest, from warm to cold, from hot to cold, warmest first, hottest first,
        from warmest to coldest
      `,
      below: "coldest, coolest, from cold to warm, coldest first, from coldest to warmest",
    },
    humidity: { above: "most humid, dampest", below: "driest, least humid" },
    co2: {
      above: "stuffiest, worst air, air worst, air the worst, air is worst, worst, worst first",
      below: "freshest, best air, freshest air, air best, air the best, air is best",
    },
    sound: { above: "noisiest, loudest", below: "quietest, calmest, least noisy" },
    light: { above: "brightest, lightest, sunniest", below: "darkest, dimmest" },
  },
  comparatives: {
    temperature: {
      above: "warmer, hotter, this warm, this hot, as warm, as hot",
      below: "colder, cooler, chillier, this cold, as cold, this cool",
    },
    humidity: { above: "more humid, damper", below: "drier, dryer, less humid" },
    co2: {
      above: `
        stuffier, worse air, air worse, air got worse, air gotten worse, air any worse, this stuffy
      `,
      below: "fresher, better air, air better, air got better, air gotten better, air any better",
    },
    sound: {
      above: "noisier, louder, this loud, this noisy",
      below: "quieter, calmer",
    },
    light: { above: "brighter, lighter", below: "darker, dimmer" },
  },
};
