// Converts a value to its colour on History and the floor plan. Values inside a room's comfort
// range get a pale shade, and values outside it a strong one. The colours are in palette.css.

/** A range of values, in the unit of their kind. A side without a limit is infinite. */
export interface ValueRange {
  readonly low: number;
  readonly high: number;
}

export type ComfortSide = "below" | "within" | "above";

/** A value is far out of range if it passes a limit by this share of the range, such as 2 °C. */
const FAR_SHARE = 1 / 3;
const STEPS = [1, 2, 3, 4, 5, 6];

export function sideOf(value: number, { low, high }: ValueRange): ComfortSide {
  if (value > high) return "above";
  return value < low ? "below" : "within";
}

/**
 * Returns the CSS colours for one side of the comfort range, starting with the lowest value.
 * Comfortable temperatures go from cool to warm, and other kinds from faint to full teal.
 */
export function listShades(kind: string, side: ComfortSide): readonly string[] {
  if (side === "below") return ["var(--scale-far-below)", "var(--scale-below)"];
  if (side === "above") return ["var(--scale-above)", "var(--scale-far-above)"];
  if (kind === "temperature") return STEPS.map((step) => `var(--scale-${step})`);

  return STEPS.map((step) => `rgba(var(--amount-rgb), ${(step + 2) / 10})`);
}

/** Returns a value's CSS colour. Where `comfort` has no limit, the shades end where `axis` does. */
export function findShade(kind: string, value: number, comfort: ValueRange, axis = comfort) {
  const low = Number.isFinite(comfort.low) ? comfort.low : axis.low;
  const high = Number.isFinite(comfort.high) ? comfort.high : axis.high;
  const share = (value - low) / (high - low || 1);

  const side = sideOf(value, comfort);
  const shades = listShades(kind, side);
  if (side === "below") return shades[share < -FAR_SHARE ? 0 : 1];
  if (side === "above") return shades[share > 1 + FAR_SHARE ? 1 : 0];

  return shades[Math.max(0, Math.min(shades.length - 1, Math.floor(share * shades.length)))];
}
