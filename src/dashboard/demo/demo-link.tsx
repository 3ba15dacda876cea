// A link on the demo's home page that invites visitors to try unplugging a Pi. It is hidden in a
// real office.

import { useIsDemo } from "../connection/use-is-demo.ts";
import { useTexts } from "../texts/locale.ts";

export function DemoLink() {
  const t = useTexts("common");
  const isDemo = useIsDemo();
  if (!isDemo) return null;
  return (
    <a class="button" href="#/pis">
      {t("tryUnplugging")}
    </a>
  );
}
