// Catches text that is valid YAML but probably a mistake, such as a password that is cut off at a
// `#`, or an invisible character that was pasted along with a value.

import { type Document, isPair, isScalar, type Node, visit } from "yaml";

/** Something that YAML reads differently from what its writer most likely meant. */
interface Trap {
  readonly offset: number;
  readonly message: string;
  /** Text with a "warning" may be intentional, so it doesn't prevent a node from starting. */
  readonly severity: "error" | "warning";
}

/** Invisible characters that often come along with text from a chat or a web page. */
const INVISIBLE = /[\u00ad\u200b\u200e\u200f\u202a-\u202e\u2060\u2066-\u2069\ufeff]/;
const SPECIAL_SPACE_AT_END = /^\u00a0|\u00a0$/;
/** YAML needs a plain space after a key's colon, and otherwise reads the whole line as a text. */
const SPECIAL_SPACE_AFTER_KEY = /^[\w-]+:\u00a0/;
/** The keys whose values are names. `tidyName` later removes their invisible characters. */
const NAME_KEY = /^(?:name|aliases|node|(?:for_)?rooms?|floor|building|sensor)$/;
/** The addresses of our I2C chips as `i2cdetect` prints them: in hexadecimal, but without 0x. */
const CHIP_ADDRESS = /^(?:23|44|45|48|49|61|62|69|76|77)$/;
/** A number such as 1.000 or 12.500, whose dot was probably meant to separate thousands. */
const DOTTED_THOUSANDS = /^-?[1-9]\d{0,2}\.\d\d0$/;

/** Finds text that YAML would silently drop or change. The messages never quote a secret. */
export function findTraps(document: Document): readonly Trap[] {
  const traps: Trap[] = [];
  const add = (severity: Trap["severity"], node: Node, message: string) =>
    void traps.push({ offset: node.range?.[0] ?? 0, message, severity });

  visit(document, {
    Pair: (_, { key, value }) => {
      if (!isScalar(key)) return;

      // In { }, a comma ends a value. YAML reads `{ offset: 1,5 }` as `offset: 1`, followed by the
      // key `5` with no colon and no value.
      if (value === null) {
        add(
          "error",
          key,
          "this key has no colon. Inside { }, a comma ends the value, so write 1.5 instead of " +
            "1,5 and put text that contains a comma in quotes.",
        );
      }

      // A "plain" value is one without quotes.
      const plain = isScalar(value) && value.type === "PLAIN" ? (value.source ?? "") : "";
      if (key.value === "address" && CHIP_ADDRESS.test(plain)) {
        add(
          "error",
          key,
          `address ${plain} is read as a decimal number. Write 0x${plain} instead.`,
        );
      } else if (DOTTED_THOUSANDS.test(plain)) {
        add(
          "warning",
          key,
          "this number is read as a decimal fraction. If you mean thousands, leave out the dot.",
        );
      }
    },
    Scalar: (position, scalar, path) => {
      const { value, type, comment } = scalar;
      if (typeof value !== "string") return;

      const isName = position !== "key" && NAME_KEY.test(String(path.findLast(isPair)?.key));
      const hasInvisible = INVISIBLE.test(value) || SPECIAL_SPACE_AT_END.test(value);
      if ((hasInvisible && !isName) || SPECIAL_SPACE_AFTER_KEY.test(value)) {
        add(
          "error",
          scalar,
          "this text contains an invisible character. Delete the text and type it again.",
        );
      }

      // Unquoted text ends at a # that follows a space. A real comment usually has a space after
      // the #, so a comment without that space was probably meant as part of the value.
      if (type === "PLAIN" && /^[^\s#!-]/.test(comment ?? "")) {
        const fix = "If it is part of the value, put the whole value in quotes.";
        add("warning", scalar, `everything after # is read as a comment. ${fix}`);
      }
    },
  });
  return traps;
}

/**
 * Returns the offsets of aliases inside their own anchor, as in `&a [*a]`. Check for these before
 * converting a document, because the library's limit on aliases doesn't count them.
 */
export function findCircularAliases(document: Document): readonly number[] {
  // An alias refers to the most recent anchor with its name (YAML 1.2.2, section 3.2.2.2).
  const anchors = new Map<string, Node>();
  const offsets: number[] = [];

  visit(document, {
    Value: (_, node) => {
      if (node.anchor !== undefined) anchors.set(node.anchor, node);
    },
    Alias: (_, alias, ancestors) => {
      const target = anchors.get(alias.source);
      if (target !== undefined && ancestors.includes(target)) offsets.push(alias.range?.[0] ?? 0);
    },
  });
  return offsets;
}
