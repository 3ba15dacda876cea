// The dialog that appears when the user saves a form, but someone else has changed the same fields
// in the meantime.

import "./conflict-dialog.css";
import { useRef } from "preact/hooks";
import type { FieldConflict, FieldPath } from "#base/settings/three-way-merge";
import { SecondaryButton, submitting } from "../parts/controls.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { useTexts } from "../texts/locale.ts";

const SIDES = ["theirs", "mine"] as const;

/** Tells the dialog how to label a form's fields and format their values. */
export interface FieldTexts {
  labelOf(path: FieldPath): string;
  /** Formats a value, and defaults to `String`. It isn't called for a missing value. */
  textOf?(path: FieldPath, value: unknown): string;
}

export interface ConflictQuestion {
  readonly conflicts: readonly FieldConflict[];
  readonly texts: FieldTexts;
  /** Receives the fields that keep the other person's value, or undefined to save nothing. */
  answer(conceded: readonly FieldConflict[] | undefined): void;
}

/** Shows the other person's value of each field beside the user's, and lets the user choose. */
export function ConflictDialog({ conflicts, texts, answer }: ConflictQuestion) {
  const t = useTexts("common");
  const form = useRef<HTMLFormElement>(null);
  const cancel = () => answer(undefined);
  const save = () => {
    const choices = new FormData(form.current ?? undefined);
    answer(conflicts.filter(({ path }) => choices.get(path.join()) === "theirs"));
  };
  const textOf = ({ path, base }: FieldConflict, value: unknown) => {
    // `base` is the value before either edit. If there was one, a missing value has been removed.
    if (value === undefined) return t(`editConflict.${base === undefined ? "unset" : "removed"}`);
    return texts.textOf?.(path, value) ?? String(value);
  };

  return (
    <Dialog title={t("editConflict.title")} close={cancel}>
      <form ref={form} class="edit-conflict" onSubmit={submitting(save)}>
        <p>{t("editConflict.help")}</p>
        {conflicts.map((conflict) => (
          <fieldset key={conflict.path.join()}>
            <legend>{texts.labelOf(conflict.path)}</legend>
            {SIDES.map((side) => (
              <label key={side}>
                <input type="radio" name={conflict.path.join()} value={side} required />
                <span class="muted">{t(`editConflict.${side}`)}</span>{" "}
                <b dir="auto">{textOf(conflict, conflict[side])}</b>
              </label>
            ))}
          </fieldset>
        ))}
        <p class="actions">
          <button type="submit">{t("save")}</button>
          <SecondaryButton onClick={cancel}>{t("editConflict.back")}</SecondaryButton>
        </p>
      </form>
    </Dialog>
  );
}
