import { createHmac } from "node:crypto";
import type { WebhookSettings } from "#config/integrations/webhook";
import type { IntegrationContext } from "../context.ts";
import { deliver } from "../delivery.ts";
import { documentOf, type Sender } from "../notifier.ts";

/**
 * Posts JSON. With a secret, `X-Watercooler-Signature-256` is `sha256=` and the HMAC-SHA-256 of
 * the body in hexadecimal, as in GitHub's webhooks.
 */
export function create(settings: WebhookSettings, { records }: IntegrationContext): Sender {
  const { url, secret } = settings;
  return {
    id: () => records.idOf("webhook", url),
    name: `webhook ${new URL(url).host}`,
    send: async (message) => {
      const body = documentOf(message);
      return deliver({
        method: "POST",
        url,
        body,
        headers: {
          "Content-Type": "application/json",
          "Idempotency-Key": message.id,
          ...(secret === undefined ? {} : signature(body, secret)),
        },
      });
    },
  };
}

function signature(body: string, secret: string): Readonly<Record<string, string>> {
  const hmac = createHmac("sha256", secret).update(body).digest("hex");
  return { "X-Watercooler-Signature-256": `sha256=${hmac}` };
}
