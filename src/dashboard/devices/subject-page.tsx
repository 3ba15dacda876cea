// The layout that the pages of a device and of a Pi share: the main content and a panel of facts.

import "./subject-page.css";
import type { ComponentChildren } from "preact";

type FactList = readonly (readonly [name: string, value: ComponentChildren])[];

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

/** Lists labelled values, leaving out the empty ones. */
export function Facts({ facts }: Pick<Props, "facts">) {
  return (
    <dl class="panel facts">
      {facts
        .filter(([, value]) => value)
        .map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
    </dl>
  );
}
