import "./browser/old-browser.ts";
import { render } from "preact";
import { App } from "./app/app.tsx";
import { readTime } from "./browser/node-clock.ts";
import { loadChoices, settingsWith } from "./browser/preferences.ts";
import { takeSecretFromAddress } from "./connection/own-key.ts";
import { loadLanguage } from "./texts/load-language.ts";

takeSecretFromAddress();
window.addEventListener("hashchange", takeSecretFromAddress);
// The live data begins later. If the node does not answer, the page says so there.
void fetch("/", { method: "HEAD" }).then(readTime, () => {});
void loadLanguage(settingsWith(loadChoices()).language).then(() => {
  const page = document.getElementById("page");
  if (page === null) return;

  page.textContent = "";
  render(<App />, page);
});
