// Loads the code of a view on demand, so that the start page stays small.

import type { FunctionComponent } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useTexts } from "../texts/locale.ts";
import { EmptyState, Loading } from "./layout.tsx";

/**
 * Returns a component that calls `load` when it is mounted. It shows a placeholder until the code
 * has arrived, or an error if the download fails. An extra that needs neither passes `null`.
 */
export function lazy<P extends object>(
  load: () => Promise<FunctionComponent<P>>,
  fallback?: null,
): FunctionComponent<P> {
  let View: FunctionComponent<P> | undefined;
  return function Lazy(props) {
    const t = useTexts("common");
    const [state, setState] = useState<"loading" | "loaded" | "failed">("loading");
    useEffect(() => {
      load().then(
        (loaded) => {
          View = loaded;
          setState("loaded");
        },
        () => setState("failed"),
      );
    }, []);

    if (View !== undefined) return <View {...props} />;
    if (fallback === null) return null;
    return state === "failed" ? <EmptyState icon="problem" title={t("noAnswer")} /> : <Loading />;
  };
}
