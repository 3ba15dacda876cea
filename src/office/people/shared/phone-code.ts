// Generates the secret code with which a person can register more devices under their name.

export const CODE_DIGITS = 8;

/** Turns each number into one digit. Pass `CODE_DIGITS` cryptographically random numbers. */
export function codeOf(random: Uint32Array): string {
  return [...random].map((number) => number % 10).join("");
}
