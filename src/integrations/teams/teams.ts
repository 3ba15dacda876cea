import type { TeamsSettings } from "#config/integrations/teams";
import type { IntegrationContext } from "../context.ts";
import { deliver } from "../delivery.ts";
import { type Sender, textOf } from "../notifier.ts";

/**
 * Posts an Adaptive Card to the webhook of a workflow in Microsoft Teams. That answers 202 before
 * it runs, so a workflow that fails goes unnoticed. A message may have 28 KB, far more than ours.
 */
export function create({ url }: TeamsSettings, { records }: IntegrationContext): Sender {
  return {
    id: () => records.idOf("teams", url),
    name: `teams ${new URL(url).host}`,
    send: (message) => {
      // Unlike a TextBlock, a TextRun is not read as Markdown.
      const body = textOf(message)
        .split("\n")
        .filter((text) => text !== "")
        .map((text) => ({ type: "RichTextBlock", inlines: [{ type: "TextRun", text }] }));
      const $schema = "http://adaptivecards.io/schemas/adaptive-card.json";
      const content = { $schema, type: "AdaptiveCard", version: "1.2", body };
      const contentType = "application/vnd.microsoft.card.adaptive";
      const attachments = [{ contentType, contentUrl: null, content }];
      return deliver({
        method: "POST",
        url,
        body: JSON.stringify({ type: "message", attachments }),
        headers: { "Content-Type": "application/json" },
      });
    },
  };
}
