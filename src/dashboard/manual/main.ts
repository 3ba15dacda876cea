// The script of the manual's pages. scripts/manual/layout.ts writes the elements that it uses.

import "../browser/old-browser.ts";
import { loadChoices } from "../browser/preferences.ts";
import { startSearch } from "./search-box.ts";

/** From this width on, "On this page" has its own column. manual.css has the same number. */
const WIDE_SCREEN = "(min-width: 72rem)";
/** A heading counts as the current one when it is at most this far from the top, in pixels. */
const CURRENT_HEADING_PX = 120;

/** Makes the menu button work, and scrolls the sidebar so that the current page is visible. */
function startMenu(): void {
  const button = document.querySelector("button.menu");
  button?.addEventListener("click", () => {
    const isOpen = document.body.classList.toggle("with-menu");
    button.setAttribute("aria-expanded", String(isOpen));
  });

  const menu = document.querySelector(".contents");
  const current = menu?.querySelector<HTMLElement>("[aria-current]");
  if (menu && current && current.offsetTop + current.offsetHeight > menu.clientHeight) {
    menu.scrollTop = current.offsetTop - menu.clientHeight / 2;
  }
}

/** Expands "On this page" on wide screens, and highlights the section that is being read. */
function startOutline(outline: HTMLDetailsElement): void {
  const wide = matchMedia(WIDE_SCREEN);
  const fitToScreen = () => outline.toggleAttribute("open", wide.matches);
  wide.onchange = fitToScreen;
  fitToScreen();

  const links = [...outline.querySelectorAll("a")];
  const isReached = ({ hash }: HTMLAnchorElement) => {
    const heading = document.getElementById(decodeURIComponent(hash.slice(1)));
    return heading !== null && heading.getBoundingClientRect().top <= CURRENT_HEADING_PX;
  };
  window.addEventListener("scroll", () => {
    const current = links.filter(isReached).pop();
    for (const link of links) link.classList.toggle("current", link === current);
  });
}

document.documentElement.dataset.theme = loadChoices().theme ?? "auto";
startMenu();
startSearch();

const outline = document.querySelector<HTMLDetailsElement>(".outline details");
if (outline !== null) startOutline(outline);
