// The random histories. A number picks from a list of the moment, and wraps around.
import fc from "fast-check";

/** `access.visitors` has few values, and the URL is private: Pis drop its replaced values. */
export const SETTINGS = ["access.visitors", "presence.away_after", "mqtt.url"] as const;

const pick = fc.nat(7);
const type = <const T extends string>(...types: T[]) => fc.constantFrom(...types);
const weighted = <T>(weight: number, arbitrary: fc.Arbitrary<T>) => ({ weight, arbitrary });

/** 0 is the owner. Bea and Carl go on after their removal. */
const by = fc.constantFrom(0, 1, 1, 2);
/** The Pi that gets a request. 0 is the owner's, and 1 the hacked one, which checks nothing. */
const via = fc.oneof(fc.nat(2), pick);
/** The time until the next step. A frame takes about 40 ms. */
const pauseMs = fc.constantFrom(0, 20, 300, 300, 2_000);

const deed = fc.oneof(
  weighted(5, fc.record({ type: type("set", "set", "set", "unset"), by, via, pick, pauseMs })),
  weighted(
    4,
    fc.record({ type: type("make link", "make code", "join", "join"), by, via, pick, pauseMs }),
  ),
  weighted(
    3,
    fc.record({ type: type("revoke link", "revoke code", "remove Pi"), by, via, pick, pauseMs }),
  ),
  weighted(
    3,
    fc.record({
      type: type("grant again", "undo removal", "list herself", "set far ahead"),
      by: fc.constantFrom(1, 2),
      via,
      pick,
      pauseMs,
    }),
  ),
);
export type Deed = typeof deed extends fc.Arbitrary<infer T> ? T : never;

const trouble = fc.record({
  type: type(
    "replay",
    "replay",
    "withdraw",
    "withhold",
    "smuggle",
    "cut",
    "cut",
    "heal",
    "restart",
  ),
  pick: fc.nat(29),
  pauseMs,
});
export type Trouble = typeof trouble extends fc.Arbitrary<infer T> ? T : never;

const dismissal = fc.record({
  /** A new password ends a key as a dismissal does, but her links and codes go on. */
  type: type("dismiss", "dismiss", "new password"),
  /** The recovery key replaces the owner with a new person. */
  person: fc.constantFrom(1, 1, 2, 0),
  keepsLink: fc.boolean(),
  /** Through this Pi, she changes a setting before each of the owner's requests. */
  writesVia: fc.option(fc.nat(2), { freq: 2 }),
  /** One of these happens before each of the owner's requests. */
  meanwhile: fc.array(fc.oneof(weighted(3, deed), weighted(1, trouble)), {
    maxLength: 12,
    size: "max",
  }),
  pauseMs,
});
export type Dismissal = typeof dismissal extends fc.Arbitrary<infer T> ? T : never;

const appointment = fc.record({ type: type("appoint"), person: fc.constantFrom(1, 2), pauseMs });

/** Somebody registers a phone through the owner's Pi, and then loses the right to do so. */
const visit = fc.record({ type: type("link expires", "limit visitors"), host: by, pauseMs });
export type Visit = typeof visit extends fc.Arbitrary<infer T> ? T : never;

const step = fc.oneof(
  weighted(24, deed),
  weighted(10, trouble),
  weighted(6, dismissal),
  weighted(3, visit),
  weighted(1, appointment),
);
export type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

export const histories = fc.record({
  /** It decides the keys, and the order of the frames. */
  seed: fc.noShrink(fc.nat()),
  steps: fc.array(step, { maxLength: 40, size: "max" }),
});
