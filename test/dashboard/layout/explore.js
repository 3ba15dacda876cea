// Runs in the browser, before the page's own code. It finds what a person can open.

const realFetch = fetch;
// Nothing is written, so any button may be pressed. The page then shows its error, which has to
// fit too. The files for the browser's cache would only cost time.
globalThis.fetch = async (url, init) => {
  const isRead = (init?.method ?? "GET") === "GET" && url !== "/files.json";
  if (!isRead) throw new TypeError("the test sends no writes");

  // This header has the real time, which is not that of the office.
  const reply = await realFetch(url, init);
  const headers = [...reply.headers].filter(([name]) => name !== "date");
  return new Response(await reply.blob(), { status: reply.status, headers });
};
globalThis.print = () => {};

const visible = (selector) =>
  [...document.querySelectorAll(selector)].filter((element) => element.checkVisibility());
const viewName = () => document.querySelector("main")?.dataset.view ?? location.pathname.slice(1);
const shapeOf = (element) =>
  [
    element.localName,
    ...["class", "role", "type"].map((name) => element.getAttribute(name)),
  ].join();

/** Buttons that differ only in a number do the same, and so do the menus of a table's rows. */
function nameOf(button) {
  if (button.matches(".data-row .menu > button")) {
    return `${viewName()}: menu in ${button.closest("table, ul").ariaLabel}`;
  }

  const label = (button.ariaLabel ?? button.textContent).replace(/\d+/g, "").trim();
  return `${button.closest("header") ? "header" : viewName()}: ${label}`;
}

const buttons = () => visible("button[type=button]:enabled:not(.skip)");

globalThis.explore = {
  viewName,
  links: () =>
    visible("a[href]")
      .map((link) => link.getAttribute("href"))
      .filter((href) => /^(\/?#\/|\/wall|\/sign)/.test(href)),
  buttons: () => buttons().map(nameOf),
  menuItems: () => visible("main .menu-item:enabled").map(nameOf),
  hasOverlay: () => visible("dialog[open], [role=dialog], .menu-panel").length > 0,

  /** The kinds of elements on the page, each with the kind of its parent. */
  shapes: () => [
    ...new Set(visible("body *").map((one) => `${shapeOf(one.parentElement)} > ${shapeOf(one)}`)),
  ],

  /** The texts for the eye and for screen readers, without commands. */
  texts() {
    const elements = [
      ...document.querySelectorAll("title, body :not(script, noscript, code, pre)"),
    ];
    const texts = elements.flatMap((element) => [
      ...[...element.childNodes].filter((node) => node instanceof Text).map((node) => node.data),
      ...["aria-label", "title", "alt", "placeholder"].map((name) => element.getAttribute(name)),
    ]);
    return [...new Set(texts.filter(Boolean))];
  },

  /**
   * The explanations above the first field of each dialog and form. Warnings don't count, and
   * neither does a confirmation, which has no field except for checkboxes.
   */
  introductions: () =>
    visible("dialog[open], .my-phone, .add-pi, .add-device .panel, main .fields").map((form) => {
      const field = form.querySelector(
        "select, textarea, input:not([type=checkbox], [type=hidden])",
      );
      const isAbove = (text) =>
        field?.compareDocumentPosition(text) & Node.DOCUMENT_POSITION_PRECEDING;
      return visible("p:not(.poor, [role=alert], [role=status])")
        .filter((text) => form.contains(text) && isAbove(text))
        .map((text) => text.textContent)
        .join(" ");
    }),

  /** The names of the fields that someone can fill in, apart from those that need no account. */
  editableFields: () =>
    visible("main form :is(input, select, textarea):enabled")
      .filter((field) => !field.closest(".my-phone"))
      .map((field) => field.labels?.[0]?.textContent ?? field.ariaLabel),

  press(name) {
    const button = buttons().find((one) => nameOf(one) === name);
    button?.click();
  },

  /** Opens the folded parts that are in sight. False if there were none. */
  unfold() {
    const folded = visible(":is(main, dialog) details:not([open], [data-unfolded])");
    for (const details of folded) {
      details.dataset.unfolded = "";
      details.open = true;
    }
    return folded.length > 0;
  },

  /** Preact runs effects after the next frame, and draws their results after that. */
  async drawn() {
    await document.fonts.ready;
    for (let frame = 0; frame < 2; frame++) {
      await new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
    }
  },
};
