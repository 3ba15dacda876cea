// The only answer of a Pi that was removed from its office. The Pi's data is out of date, and it
// doesn't know which tokens have been revoked, so every caller gets the same notice.

import type { FastifyReply } from "fastify";
import { closestLanguage, LANGUAGE_TAGS, type LanguageCode } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import { REMOVED, REMOVED_STATUS } from "#base/removed";
import { Refused } from "#feature/operation";
import { sendProblem } from "./error-responses.ts";

const COMMAND = "sudo watercooler join CODE";

const PAGE_HEADERS = {
  "Content-Type": "text/html; charset=utf-8",
  "Cache-Control": "no-store",
  "Content-Security-Policy": "default-src 'none'; style-src 'unsafe-inline'",
  // A wall screen recovers by itself once the Pi has joined again, or another Pi has its name.
  Refresh: "30",
};

/** Answers with status 410. A browser gets a page, and any other client a problem document. */
export function sendRemovalNotice(reply: FastifyReply): FastifyReply {
  const { accept = "", "accept-language": languages = "" } = reply.request.headers;
  if (!accept.includes("text/html")) {
    sendProblem(reply, new Refused(REMOVED_STATUS, REMOVED));
    return reply;
  }

  const tags = languages.split(",").map((range) => range.replace(/;.*/, "").trim());
  return reply
    .code(REMOVED_STATUS)
    .headers(PAGE_HEADERS)
    .send(renderPage(closestLanguage(tags)));
}

function renderPage(language: LanguageCode): string {
  const t = textsIn(language, "problems");
  return `<!doctype html>
<html lang="${LANGUAGE_TAGS[language]}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${t("removedPi.title")}</title>
<style>
  body { font: max(1rem, 1.3vw) / 1.5 system-ui, sans-serif; }
  main { max-width: 36em; margin: 15vh auto; padding: 0 1em; }
  h1 { font-size: 1.6em; line-height: 1.2; }
  pre { padding: 1em; border-radius: 0.5em; background: #8882; white-space: pre-wrap; }
</style>
<main>
  <h1>${t("removedPi.title")}</h1>
  <p>${t("removedPi.effect")}</p>
  <p>${t("removedPi.rejoin")}</p>
  <pre>${COMMAND}</pre>
</main>
</html>
`;
}
