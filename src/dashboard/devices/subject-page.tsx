// The layout that the pages of a device and of a Pi share: the main content and a panel of facts.

import "./subject-page.css";
import type { ComponentChildren } from "preact";
import { type FactList, Facts } from "../parts/layout.tsx";

interface Props {
  readonly facts: FactList;
  readonly children: ComponentChildren;
}

/** Shows the content and the facts, side by side on a wide screen. */
export function SubjectPage({ facts, children }: Props) {
  return (
    <div class="subject-page">
      <div>{children}</div>
      <div>
        <Facts facts={facts} />
      </div>
    </div>
  );
}
