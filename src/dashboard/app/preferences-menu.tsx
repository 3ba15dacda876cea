import { LANGUAGE_CODES } from "#base/language/languages";
import { RadioButtons } from "../parts/controls.tsx";
import { languageName } from "../texts/language-name.ts";
import { useLocale, useTexts } from "../texts/locale.ts";

const DEGREES = ["C", "F"] as const;
const THEMES = ["auto", "light", "dark"] as const;

export function SettingsMenu() {
  const { settings, change } = useLocale();
  const t = useTexts("common");
  return (
    <details class="settings-menu">
      <summary aria-label={t("settings")}>
        <span aria-hidden="true">Aa</span>
      </summary>
      <div>
        <RadioButtons
          title={t("language")}
          options={LANGUAGE_CODES.map((code) => [code, languageName(code)])}
          selected={settings.language}
          onSelect={(language) => change({ language })}
        />
        <RadioButtons
          title={t("temperature.title", { ns: "kinds" })}
          options={DEGREES.map((value) => [value, `°${value}`])}
          selected={settings.degrees}
          onSelect={(degrees) => change({ degrees })}
        />
        <RadioButtons
          title={t("theme")}
          options={THEMES.map((value) => [value, t(`themes.${value}`)])}
          selected={settings.theme}
          onSelect={(theme) => change({ theme })}
        />
      </div>
    </details>
  );
}
