/** The kinds of authors in the audit log. "phone" is a visitor with a registered phone. */
export const AUTHOR_KINDS = ["administrator", "root", "token", "phone", "mqtt", "visitor"] as const;
