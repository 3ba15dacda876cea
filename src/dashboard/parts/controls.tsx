// The small form controls and buttons that all views share. docs/internals/dashboard.md explains
// when to use which.

import type { ComponentChildren, ComponentProps } from "preact";
import { useId, useState } from "preact/hooks";
import { useTexts } from "../texts/locale.ts";

/** A value that the user can choose, with its label. */
export type Option<T = string> = readonly [value: T, text: string];

export type SelectProps<T> = ComponentProps<"select"> & {
  readonly options: readonly Option<T>[];
  choose?(value: NoInfer<T>): void;
};

/** A drop-down list. `choose` receives the option's original value, so numbers stay numbers. */
export function Select<T extends string | number>({ options, choose, ...props }: SelectProps<T>) {
  const change = (chosen?: Option<T>) => chosen && choose?.(chosen[0]);
  return (
    <select {...props} onChange={(event) => change(options[event.currentTarget.selectedIndex])}>
      {options.map(([value, text]) => (
        <option key={value} value={value}>
          {text}
        </option>
      ))}
    </select>
  );
}

/** Suggests values in any input whose `list` attribute is this `id`. */
export function Suggestions({ id, values }: { id: string; values: readonly string[] }) {
  return (
    <datalist id={id}>
      {values.map((value) => (
        <option key={value} value={value} />
      ))}
    </datalist>
  );
}

interface RadioButtonsProps<T extends string> {
  readonly title: string;
  readonly options: readonly Option<T>[];
  readonly selected: T;
  onSelect(value: T): void;
}

/** A segmented control with its title above it. */
export function RadioButtons<T extends string>(props: RadioButtonsProps<T>) {
  return (
    <fieldset class="segmented">
      <legend>{props.title}</legend>
      <Segments {...props} />
    </fieldset>
  );
}

/** A segmented control whose choices explain themselves. Only screen readers get its title. */
export function Segmented<T extends string>(props: RadioButtonsProps<T>) {
  return (
    <fieldset class="segmented" aria-label={props.title}>
      <Segments {...props} />
    </fieldset>
  );
}

function Segments<T extends string>({ options, selected, onSelect }: RadioButtonsProps<T>) {
  const name = useId();
  return (
    <div>
      {options.map(([value, text]) => (
        <label key={value} class={value === selected ? "selected" : undefined}>
          <input
            type="radio"
            name={name}
            checked={value === selected}
            onChange={() => onSelect(value)}
          />
          {text}
        </label>
      ))}
    </div>
  );
}

/** The forms and buttons whose action hasn't finished yet. */
const busyControls = new WeakSet<EventTarget>();

/**
 * Returns a handler for a form's `onSubmit` or a button's `onClick`, which runs an action instead
 * of loading a new page. It does nothing while that action is still running.
 */
export function submitting(action: () => unknown): (event: Event) => void {
  return async (event) => {
    event.preventDefault();
    const control = event.currentTarget;
    if (control === null || busyControls.has(control)) return;

    busyControls.add(control);
    try {
      await action();
    } finally {
      busyControls.delete(control);
    }
  };
}

/**
 * Use this as the `ref` of a field to focus it when it appears, so that people can type at once.
 */
export function focusOnOpen(field: HTMLElement | null): void {
  // Preact sets the ref before the field is on the page.
  queueMicrotask(() => field?.focus());
}

/** Shows an error over a room's card until it is closed. Renders nothing if `text` is empty. */
export function CardError({ text, close }: { readonly text: string; close(): void }) {
  const t = useTexts("common");
  if (text === "") return null;
  return (
    <p class="target-error" role="alert">
      {text}
      <button type="button" class="secondary close" aria-label={t("close")} onClick={close}>
        ×
      </button>
    </p>
  );
}

/** A collapsible section. Its content is only rendered while open, because it may load data. */
export function Folded({
  title,
  startsOpen = false,
  children,
}: {
  title: string;
  startsOpen?: boolean;
  children: ComponentChildren;
}) {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <details open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{title}</summary>
      {isOpen && children}
    </details>
  );
}

/** A button for a minor action. */
export function SmallButton(props: ComponentProps<"button">) {
  return <button type="button" class="secondary small" {...props} />;
}

/** A button for a common action that isn't the view's primary one. */
export function SecondaryButton(props: ComponentProps<"button">) {
  return <button type="button" class="secondary" {...props} />;
}
