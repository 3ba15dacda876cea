/** There are no rules about character classes (NIST SP 800-63B, section 5.1.1.2). */
export const PASSWORD_LENGTH_MIN = 12;
export const PASSWORD_LENGTH_MAX = 256;

/** Whether a new password is long enough. Each Unicode code point counts as one character. */
export function isLongEnough(password: string): boolean {
  return [...password].length >= PASSWORD_LENGTH_MIN;
}
