// The layout of a section in Settings > Access: a heading, an explanation and a button above a
// table.

import "./section.css";
import type { ComponentChildren, RenderableProps } from "preact";
import type { Catalogues } from "#base/language/catalogues";
import { useTexts } from "../texts/locale.ts";

interface Props {
  readonly id: keyof Catalogues["access"]["titles"];
  /** The button that adds a row. */
  readonly action?: ComponentChildren;
}

export function Section({ id, action, children }: RenderableProps<Props>) {
  const t = useTexts("access");
  return (
    <section class="access-section" aria-labelledby={id}>
      <div class="control-row access-heading">
        <div>
          <h3 id={id}>{t(`titles.${id}`)}</h3>
          <p class="note">{t(`helps.${id}`)}</p>
        </div>
        {action}
      </div>
      {children}
    </section>
  );
}
