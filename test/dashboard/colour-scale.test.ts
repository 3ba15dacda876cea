// Checks the colour scale of History and the floor plan against the palette of each theme.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { findShade, listShades } from "../../src/dashboard/parts/colour-scale.ts";
import { inRepository } from "../support/repository.ts";

const AA_CONTRAST = 4.5;
const PALETTE = readFileSync(inRepository("src/dashboard/parts/palette.css"), "utf8");
/** The light theme, the system's dark theme, and the dark theme that a user has chosen. */
const THEMES = PALETTE.split("color-scheme: ").filter((block) => block.includes("--text:"));

/** Returns WCAG's relative luminance of a colour such as `var(--text)`. */
function luminanceOf(colour: string, theme: string): number {
  const hex = new RegExp(`${colour.slice("var(".length, -1)}: #(..)(..)(..);`).exec(theme);
  assert.ok(hex, `${colour} is missing from a theme`);

  const [red = 0, green = 0, blue = 0] = hex.slice(1).map((digits) => {
    const share = Number.parseInt(digits, 16) / 255;
    return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
  });
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrastOf(colours: readonly string[], theme: string): number {
  const levels = colours.map((colour) => luminanceOf(colour, theme) + 0.05);
  return Math.max(...levels) / Math.min(...levels);
}

const PALE = listShades("temperature", "within");
const STRONG = [...listShades("temperature", "below"), ...listShades("temperature", "above")];

test("text meets WCAG AA on every shade, and in the colour of a room in use", () => {
  const pairs = [
    ...PALE.map((shade) => ["var(--text)", shade]),
    ...STRONG.map((shade) => ["var(--surface)", shade]),
    ...["surface", "background", "hover", "notice", "in-use-light"].map((background) => [
      "var(--in-use)",
      `var(--${background})`,
    ]),
    ...["text", "muted", "warning", "error", "cool"].map((text) => [
      `var(--${text})`,
      "var(--in-use-light)",
    ]),
  ];

  assert.equal(THEMES.length, 3);
  for (const theme of THEMES) {
    assert.deepEqual(
      pairs.filter((pair) => contrastOf(pair, theme) < AA_CONTRAST),
      [],
    );
  }
});

test("the shades outside the comfort range stand out by their brightness alone", () => {
  const pairs = STRONG.flatMap((strong) => PALE.map((pale) => [strong, pale]));
  for (const theme of THEMES) {
    assert.deepEqual(
      pairs.filter((pair) => contrastOf(pair, theme) < 2),
      [],
    );
  }
});

test("the shades follow the room's own comfort range, and include its limits", () => {
  const shadesOf = (values: readonly number[], low: number, high: number) =>
    values.map((degC) => findShade("temperature", degC, { low, high }));

  assert.deepEqual(shadesOf([19, 20.5, 21.5, 22.5, 23.5, 25], 19, 25), PALE);
  assert.deepEqual(shadesOf([10, 12.5, 15, 17, 19, 22], 10, 22), PALE);
  assert.deepEqual(shadesOf([16.9, 18.9, 25.1, 27.1], 19, 25), STRONG);
});

test("a kind without a comfort range spreads its shades over the axis", () => {
  const shades = listShades("light", "within");
  const shadeOf = (lux: number) =>
    findShade("light", lux, { low: -Infinity, high: Infinity }, { low: 100, high: 700 });

  assert.deepEqual([0, 250, 350, 450, 550, 9_000].map(shadeOf), shades);
});
