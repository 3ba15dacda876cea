// The search box on the manual's pages. The search library and the index are only downloaded when
// someone first uses the box.

import type { loadIndex, ManualSection } from "./search-index.ts";

let index: ReturnType<typeof loadIndex> | undefined;

/** Returns the sections that match a query, or undefined if the index couldn't be loaded. */
async function find(query: string): Promise<readonly ManualSection[] | undefined> {
  index ??= import("./search-index.ts").then((module) => module.loadIndex());
  try {
    return (await index)(query);
  } catch {
    index = undefined;
    return undefined;
  }
}

function createElement(tag: string, ...children: readonly (Node | string)[]): HTMLElement {
  const created = document.createElement(tag);
  created.append(...children);
  return created;
}

function resultItem({ id, title, heading, text }: ManualSection): HTMLElement {
  const name = heading === title ? title : `${title} › ${heading}`;
  const link = createElement("a", createElement("b", name), " ", createElement("span", text));
  link.setAttribute("href", id);
  return createElement("li", link);
}

function summariseResults(found: readonly ManualSection[] | undefined): string {
  if (found === undefined) return "The search couldn't be loaded. Reload the page and try again.";
  return found.length === 0 ? "No results. Try different words." : "Best matches";
}

/** Makes the search box work. Enter opens the first result, and the arrow keys choose another. */
export function startSearch(): void {
  const box = document.querySelector<HTMLElement>(".search");
  const input = box?.querySelector("input");
  const results = box?.querySelector<HTMLElement>(".results");
  const status = results?.querySelector("p");
  const list = results?.querySelector("ul");
  if (!box || !input || !results || !status || !list) return;

  const update = async () => {
    const query = input.value;
    const found = await find(query);
    if (query !== input.value) return;

    results.hidden = query.trim() === "";
    status.textContent = summariseResults(found);
    list.textContent = "";
    list.append(...(found ?? []).map(resultItem));
  };
  input.addEventListener("focus", update);
  input.addEventListener("input", update);

  box.addEventListener("keydown", (event) => {
    const focusable = [input, ...list.querySelectorAll("a")];
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === "Enter" && event.target === input) focusable[1]?.click();
    if (event.key === "Escape") results.hidden = true;
    if (step === undefined) return;

    event.preventDefault();
    focusable[focusable.indexOf(event.target as HTMLAnchorElement) + step]?.focus();
  });
  document.addEventListener("click", ({ target }) => {
    if (target === input) return;

    results.hidden = true;
  });
}
