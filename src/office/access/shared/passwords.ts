// The rules for passwords, which the API and its clients share.

/** There are no rules about character classes (NIST SP 800-63B, section 5.1.1.2). */
export const PASSWORD_LENGTH_MIN = 12;
export const PASSWORD_LENGTH_MAX = 256;

/** The password in the documentation. Anyone can read it there, so no account can have it. */
export const EXAMPLE_PASSWORD = "correct horse battery staple";

/** Whether a new password is long enough. Each Unicode code point counts as one character. */
export function isLongEnough(password: string): boolean {
  return [...password].length >= PASSWORD_LENGTH_MIN;
}
