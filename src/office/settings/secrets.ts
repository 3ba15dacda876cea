import { SECRET_NAME, secretHint } from "#base/settings/values";

// A secret is stored as it is, because every Pi may have to use it. It is never shown.

/** Whether the value of a key is a secret, or a URL that can contain one. */
export function canBeSecret(key: string): boolean {
  return !key.startsWith("rules.") && (key.endsWith("url") || SECRET_NAME.test(nameOf(key)));
}

/** The value of a key as people see it: `(set)` for a secret, `(set HOST)` for a secret URL. */
export function withoutSecret(key: string, value: unknown): unknown {
  if (!canBeSecret(key)) return value;
  if (!key.endsWith("url")) return "(set)";
  if (typeof value !== "string" || !URL.canParse(value)) return value;
  const { protocol, username, password, search, hash } = new URL(value);
  // The path of a webhook or a heartbeat URL is its password.
  const isWebhook = /^(notifications|heartbeat)\./.test(key) && protocol.startsWith("http");
  return isWebhook || username + password + search + hash !== "" ? `(set ${hostOf(value)})` : value;
}

/** The host that gets the secret in this key, by the settings beside it. "" for other keys. */
export function hostFor(key: string, settingAt: (key: string) => unknown): string {
  if (!canBeSecret(key) || key.endsWith("url")) return "";

  const beside = (name: string) => settingAt(key.replace(/[^.]*$/, name));
  if (beside("to") === "email") return mailServerOf(beside("server"), beside("encryption"));

  const url = beside(key.startsWith("chat.slack.") ? "api_url" : "url");
  return secretHint(url) ?? hostOf(url);
}

/**
 * Turning encryption off counts as another host. Another port does not, because the certificate
 * proves that the server is the same.
 */
function mailServerOf(server: unknown, encryption: unknown): string {
  if (typeof server !== "string") return "";
  return `${encryption === "none" ? "smtp" : "smtps"}://${server.toLowerCase()}`;
}

/** The protocol, host and port of a URL. "" if it is no URL. */
function hostOf(url: unknown): string {
  try {
    const { protocol, host } = new URL(String(url));
    return `${protocol}//${host}`;
  } catch {
    return "";
  }
}

function nameOf(key: string): string {
  return key.slice(key.lastIndexOf(".") + 1);
}
