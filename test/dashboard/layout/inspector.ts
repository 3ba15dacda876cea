import { readFileSync } from "node:fs";
import type { Page, Request } from "playwright-core";
import { LANGUAGE_CODES } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import { inRepository } from "../../support/repository.ts";
import { until } from "../../support/until.ts";
import { AXE } from "../chromium.ts";

const SCRIPTS = ["measure", "explore"].map((name) => `test/dashboard/layout/${name}.js`);
const LOADING = JSON.stringify(LANGUAGE_CODES.map((code) => textsIn(code, "common")("loading")));
/** A changed target is pending for a moment. What the page shows then would depend on timing. */
const IS_LOADING = `document.querySelector(".old-browser, .pending") !== null ||
  [...document.querySelectorAll("p")].some((one) => ${LOADING}.includes(one.textContent))`;
const AXE_FAULTS = `axe.run({ resultTypes: ["violations"] }).then(({ violations }) =>
  violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html }) => "axe: " + id + " " + html.slice(0, 120))))`;
const SETTLE_MS_MAX = 60_000;

const sourceOf = (path: string) => readFileSync(inRepository(path), "utf8");

/** A browser tab that can say what is wrong with the page that it shows. */
export class Inspector {
  private readonly requests = new Set<Request>();
  private requestCount = 0;
  readonly page: Page;

  private constructor(page: Page) {
    this.page = page;
    page.on("request", (request) => {
      this.requests.add(request);
      this.requestCount++;
    });
    page.on("requestfinished", (request) => this.requests.delete(request));
    page.on("requestfailed", (request) => this.requests.delete(request));
  }

  /** Call it before the tab loads a page. */
  static async of(page: Page): Promise<Inspector> {
    for (const path of SCRIPTS) await page.addInitScript(`{${sourceOf(path)}}`);
    return new Inspector(page);
  }

  /** Calls a function of `explore.js`. */
  explore<T>(name: string, argument = ""): Promise<T> {
    return this.page.evaluate(`explore.${name}(${JSON.stringify(argument)})`);
  }

  /** Loads a page anew, also if only the part after the "#" differs. */
  async load(url: string): Promise<void> {
    await this.page.goto("about:blank");
    this.requests.clear();
    await this.page.goto(url);
    await this.settle();
  }

  /** Waits until the page has loaded and drawn all that it wants. */
  async settle(): Promise<void> {
    const isSettled = async () => {
      const before = this.requests.size === 0 ? this.requestCount : undefined;
      const isLoading = await this.page.evaluate(`explore.drawn().then(() => ${IS_LOADING})`);
      return !isLoading && before === this.requestCount;
    };
    await until(`${this.page.url()} has loaded`, isSettled, SETTLE_MS_MAX);
  }

  /** Overlapping and cut-off texts, and sideways scrolling. Only `longNames` may end in "…". */
  layoutFaults(longNames: readonly string[]): Promise<string[]> {
    return this.page.evaluate(`layoutFaults(${JSON.stringify(longNames)})`);
  }

  /** The violations that axe finds, also the minor ones. */
  async axeFaults(): Promise<string[]> {
    if (!(await this.page.evaluate("'axe' in window"))) await this.page.evaluate(sourceOf(AXE));
    return this.page.evaluate(AXE_FAULTS);
  }
}
