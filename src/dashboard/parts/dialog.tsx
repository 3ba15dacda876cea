// The dashboard's modal dialog, which is based on the browser's <dialog> element.

import type { RenderableProps } from "preact";
import { useId, useLayoutEffect, useRef } from "preact/hooks";

interface Props {
  readonly title: string;
  /** Called when the user presses Escape. */
  close(): void;
}

/** Stays open for as long as it is rendered. To close the dialog, stop rendering it. */
export function Dialog({ title, close, children }: RenderableProps<Props>) {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const element = dialog.current;
    // Old browsers don't support <dialog>, and show it like any other element.
    element?.showModal?.();
    // Closing gives the focus back to the button that opened the dialog. It also fires `onClose`,
    // which doesn't call `close` in this case, because the ref has been cleared by then.
    return () => element?.close?.();
  }, []);

  return (
    <dialog
      ref={dialog}
      class="panel"
      aria-labelledby={id}
      onClose={() => dialog.current && close()}
    >
      <h2 id={id}>{title}</h2>
      {children}
    </dialog>
  );
}
