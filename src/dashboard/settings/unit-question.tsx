// Asks what a new unit means for a measurement that has readings. The Pi refuses to save the unit
// until the user has confirmed that it only corrects the label.

import { mappingOf, type Values, withValue } from "#base/settings/values";
import { useForm } from "../forms/form-context.ts";
import { SecondaryButton } from "../parts/controls.tsx";

interface Props {
  /** The measurement as the user has edited it. */
  readonly fields: Values;
  /** The unit in which its readings were recorded. */
  readonly oldUnit: string;
  change(fields: Values): void;
  /** Restores the old unit, and starts a new measurement with the new unit. */
  addAsNew(): void;
}

export function UnitQuestion({ fields, oldUnit, change, addAsNew }: Props) {
  const { t } = useForm().texts;
  const isConfirmed = fields.relabel_from !== undefined;
  const toggle = () =>
    change(withValue(fields, ["relabel_from"], isConfirmed ? undefined : oldUnit));

  return (
    <div class="unit-question">
      <p class="mistake" role="alert">
        {t("measurements.unitQuestion")}
      </p>
      <label>
        <input type="checkbox" checked={isConfirmed} onChange={toggle} />
        {t("measurements.relabel")}
      </label>
      <SecondaryButton onClick={addAsNew}>{t("measurements.addAsNew")}</SecondaryButton>
    </div>
  );
}

/** Returns the settings that undo a save. Undoing a corrected label needs no further question. */
export function withUnitsRestored(before: Values, saved: Values): Values {
  let values = before;
  for (const [kind, fields] of Object.entries(mappingOf(before.measurements))) {
    const savedFields = mappingOf(saved.measurements)[kind];
    const unit = mappingOf(savedFields).unit ?? "";
    if (savedFields !== undefined && unit !== (mappingOf(fields).unit ?? ""))
      values = withValue(values, ["measurements", kind, "relabel_from"], unit);
  }
  return values;
}
