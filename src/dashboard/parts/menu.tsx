// A drop-down menu for rarely used actions, such as renaming or removing something.

import type { ComponentChildren, ComponentProps } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Icon } from "./icon.tsx";

/** The distance of a menu from its button and from the edges of the window, in pixels. */
const GAP_PX = 6;

interface MenuProps {
  /** The button's accessible name, such as "Actions for Printer". The default is its content. */
  readonly label?: string;
  /** The content of the button. By default, it shows three dots. */
  readonly button?: ComponentChildren;
  readonly class?: string;
  onOpen?(): void;
  /** Links, `MenuItem`s or other controls. They are only rendered while the menu is open. */
  readonly children: ComponentChildren;
}

/**
 * A button that opens a menu. The menu closes when the user selects a link or a `MenuItem`, presses
 * Escape, or clicks elsewhere.
 */
export function Menu({ label, button, class: extraClass = "", onOpen, children }: MenuProps) {
  const [isOpen, setOpen] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  const panel = useRef<HTMLDivElement>(null);
  const close = () => {
    setOpen(false);
    opener.current?.focus({ preventScroll: true });
  };

  useLayoutEffect(() => {
    if (!isOpen) return;

    const place = () => opener.current && panel.current && placeAt(opener.current, panel.current);
    const closeIfOutside = ({ target }: Event) => {
      if (!opener.current?.parentElement?.contains(target as Node)) setOpen(false);
    };
    const onKey = (event: KeyboardEvent) => {
      if (event.key === "Escape") close();
      else if (panel.current) moveFocus(event, panel.current);
    };
    const listeners = [
      ["scroll", place],
      ["resize", place],
      ["pointerdown", closeIfOutside],
      ["focusin", closeIfOutside],
    ] as const;

    onOpen?.();
    place();
    for (const [type, listener] of listeners) window.addEventListener(type, listener, true);
    window.addEventListener("keydown", onKey);
    return () => {
      for (const [type, listener] of listeners) window.removeEventListener(type, listener, true);
      window.removeEventListener("keydown", onKey);
    };
  }, [isOpen]);

  // Focus the menu's button before the item's handler runs. If the item opens a dialog, the focus
  // then returns to that button when the dialog closes.
  const closeForItem = ({ target }: MouseEvent) => {
    if (target instanceof Element && target.closest("a, .menu-item")) close();
  };
  return (
    <div class={`menu ${extraClass}`}>
      <button
        ref={opener}
        type="button"
        class={button === undefined ? "secondary icon-button" : "secondary"}
        aria-label={label}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        {button ?? <Icon name="more" />}
      </button>
      {isOpen && (
        <div ref={panel} class="surface menu-panel" onClickCapture={closeForItem}>
          {children}
        </div>
      )}
    </div>
  );
}

/** An action in a `Menu`. Add the class `danger` if it deletes something. */
export function MenuItem({ class: extraClass = "", ...props }: ComponentProps<"button">) {
  return <button type="button" class={`menu-item ${extraClass}`} {...props} />;
}

/** Positions the panel inside the window, below its button if it fits, and otherwise above it. */
function placeAt(opener: HTMLElement, panel: HTMLElement): void {
  const anchor = opener.getBoundingClientRect();
  const { clientWidth, clientHeight } = document.documentElement;
  const { offsetWidth: width, offsetHeight: height } = panel;

  const anchorCentre = (anchor.left + anchor.right) / 2;
  const isInLeftHalf = anchorCentre < clientWidth / 2;
  const left = isInLeftHalf ? anchor.left : anchor.right - width;
  const fitsBelow = anchor.bottom + GAP_PX + height <= clientHeight;
  const top = fitsBelow ? anchor.bottom + GAP_PX : anchor.top - GAP_PX - height;

  panel.style.left = `${Math.max(GAP_PX, Math.min(left, clientWidth - width - GAP_PX))}px`;
  panel.style.top = `${Math.max(GAP_PX, top)}px`;
}

/** Lets the arrow keys move between the items, unless a field or radio button has the focus. */
function moveFocus(event: KeyboardEvent, panel: HTMLElement): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  const items = [...panel.querySelectorAll<HTMLElement>("a, .menu-item:enabled")];
  if (step === undefined || document.activeElement?.matches("input, select")) return;

  event.preventDefault();
  const index = items.indexOf(document.activeElement as HTMLElement);
  // If no item has the focus, Down starts at the first item (0), and Up at the last (-1).
  const next = index < 0 ? Math.min(step, 0) : index + step;
  items.at(next % items.length)?.focus();
}
