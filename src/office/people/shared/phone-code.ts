export const CODE_DIGITS = 8;

/** The code of a registered phone, made from `CODE_DIGITS` secret random numbers of 32 bits. */
export function codeOf(random: Uint32Array): string {
  return [...random].map((number) => number % 10).join("");
}
