// Keeps passwords out of the URLs of HTTP actuators. The URLs are ordinary settings that are shown
// and exported, so they contain a placeholder, and the password is stored separately.

import { tryOrUndefined } from "#base/result";

const PLACEHOLDER = "{password}";
/** Captures everything before the password in `http://user:password@host`, and the password. */
const LOGIN = /^(\s*https?:\/\/[^/?#:]*:)([^/?#]+)(?=@)/i;

export function hasPasswordPlaceholder(text: string): boolean {
  return text.includes(PLACEHOLDER);
}

/** Replaces the placeholder with the URL-encoded password. */
export function withPassword(url: string, password = ""): string {
  return url.replaceAll(PLACEHOLDER, encodeURIComponent(password));
}

/**
 * Takes the password out of a URL such as `http://user:password@host`, and leaves the placeholder.
 * Returns undefined if the URL has no password.
 */
export function takePassword(url: string): { url: string; password: string } | undefined {
  const encoded = LOGIN.exec(url)?.[2];
  if (encoded === undefined || encoded === PLACEHOLDER) return undefined;

  return { url: url.replace(LOGIN, `$1${PLACEHOLDER}`), password: decodeLeniently(encoded) };
}

function decodeLeniently(text: string): string {
  // Decoding fails if the password contains a percent sign that was not encoded.
  return tryOrUndefined(() => decodeURIComponent(text)) ?? text;
}
