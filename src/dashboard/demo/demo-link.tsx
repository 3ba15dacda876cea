// A link on the demo's home page that invites visitors to try unplugging a Pi. It is hidden in a
// real office.

import { useTexts } from "../texts/locale.ts";
import { useIsDemo } from "./use-is-demo.ts";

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
