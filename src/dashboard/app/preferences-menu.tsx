import { RadioButtons } from "../parts/controls.tsx";
import { useLocale } from "../texts/locale.ts";

const DEGREES = ["C", "F"] as const;
const THEMES = ["auto", "light", "dark"] as const;

export function SettingsMenu() {
  const { texts, settings, change } = useLocale();
  return (
    <details class="settings-menu">
      <summary aria-label={texts.settings}>
        <span aria-hidden="true">Aa</span>
      </summary>
      <div>
        <RadioButtons
          title={texts.language}
          options={[
            ["en", "English"],
            ["pt", "Português"],
          ]}
          selected={settings.language}
          onSelect={(language) => change({ language })}
        />
        <RadioButtons
          title={texts.kinds.temperature}
          options={DEGREES.map((value) => [value, `°${value}`])}
          selected={settings.degrees}
          onSelect={(degrees) => change({ degrees })}
        />
        <RadioButtons
          title={texts.theme}
          options={THEMES.map((value) => [value, texts.themes[value]])}
          selected={settings.theme}
          onSelect={(theme) => change({ theme })}
        />
      </div>
    </details>
  );
}
