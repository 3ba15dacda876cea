import { useTexts } from "../texts/locale.ts";
import { useIsDemo } from "./use-is-demo.ts";

/** On the first page of the demo, leads to the Pis that a visitor can unplug. */
export function DemoLink() {
  const t = useTexts("common");
  const isDemo = useIsDemo();
  if (!isDemo) return null;
  return (
    <a class="button secondary" href="#/pis">
      {t("tryUnplugging")}
    </a>
  );
}
