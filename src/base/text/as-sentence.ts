// Tidies up error messages before they are shown to users.

/**
 * Gives a message a capital letter and a full stop, so that it can stand next to other sentences.
 * Messages from the operating system and from libraries often have neither. A first word that
 * isn't plain lower-case letters, such as a path or the name of a setting, is left as it is.
 */
export function asSentence(message: string): string {
  const text = message.replace(/^[a-z](?=[a-z']* )/, (letter) => letter.toUpperCase());
  return /[.?!]\)?$/.test(text) ? text : `${text}.`;
}
