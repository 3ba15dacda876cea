import { useEffect, useState } from "preact/hooks";
import { documentOf } from "../connection/requests.ts";
import { piFetch } from "../connection/serving-pi.ts";
import { useLocale } from "../texts/locale.ts";

/** On the first page of the demo, leads to the Pis that a visitor can unplug. */
export function DemoLink() {
  const { texts } = useLocale();
  const [isDemo, setDemo] = useState(false);
  useEffect(() => void documentOf(piFetch("/v1/demo")).then((demo) => setDemo(Boolean(demo))), []);
  if (!isDemo) return null;
  return (
    <a class="demo-link" href="#/pis">
      {texts.tryUnplugging} <span aria-hidden="true">→</span>
    </a>
  );
}
