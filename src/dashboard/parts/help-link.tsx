// The links from the dashboard to the manual. help-pages.ts lists where each topic leads.

import "./help-link.css";
import { useRoute } from "../browser/route.ts";
import { useTexts } from "../texts/locale.ts";
import { type HelpTopic, helpHref } from "./help-pages.ts";
import { Icon } from "./icon.tsx";

/** A question mark that opens the manual. It uses a new tab, so that unsaved changes are kept. */
export function HelpLink({ topic }: { readonly topic: HelpTopic }) {
  const label = useTexts("common")("help.open");
  return (
    <a
      class="help-link"
      href={helpHref(topic)}
      target="_blank"
      rel="noreferrer"
      title={label}
      aria-label={label}
    >
      <Icon name="help" />
    </a>
  );
}

/** The help link of the current view or settings page. */
export function PageHelpLink() {
  const route = useRoute();
  return <HelpLink topic={route.view === "settings" ? route.page : route.view} />;
}
