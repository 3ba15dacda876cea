/** The catalogues that come with the page. English stands in for every missing text. */
export function catalogueFiles(): Record<string, object> {
  return import.meta.glob("../../locales/en/*.json", { eager: true, import: "default" });
}
