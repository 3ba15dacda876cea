// A link on the demo's home page that invites visitors to try unplugging a Pi. It is hidden in a
// real office.

import { useDemoDocument } from "../connection/use-is-demo.ts";
import { useTexts } from "../texts/locale.ts";

export function DemoLink() {
  const t = useTexts("common");
  const demo = useDemoDocument();
  if (!demo) return null;
  return (
    <a class="button" href="#/pis">
      {t(demo.partitioned ? "repairNetwork" : "tryUnplugging")}
    </a>
  );
}
