// Lists the stored settings that this Pi refuses to apply, each with the reason and a button that
// removes it.

import type { Values } from "#base/settings/values";
import type { SettingsDocument } from "#office/settings/schemas";
import { useForm } from "../forms/form-context.ts";
import { SecondaryButton } from "../parts/controls.tsx";

interface Props {
  readonly stored: SettingsDocument;
  save(patch: Values): void;
}

export function RefusedSettings({ stored, save }: Props) {
  const { texts } = useForm();
  return (
    <>
      {stored.refused.map(({ key, reason }) => (
        <section class="panel conflict" key={key}>
          <p role="status">{texts.t("refused", { reason })}</p>
          <SecondaryButton onClick={() => save({ [key]: null })}>
            {texts.t("remove")} {key}
          </SecondaryButton>
        </section>
      ))}
    </>
  );
}
