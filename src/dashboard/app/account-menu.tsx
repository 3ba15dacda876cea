// The menu in which the user signs in or out, and chooses a language, a temperature unit and a
// colour theme.

import { PAGE_OPTIONS } from "../browser/preferences.ts";
import { useIsPhone } from "../browser/screen-size.ts";
import { askToSignIn } from "../connection/credential.ts";
import { signOut } from "../connection/sign-out.ts";
import { useUser } from "../connection/user.ts";
import { RadioButtons } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { Menu, MenuItem } from "../parts/menu.tsx";
import { languageName } from "../texts/language-name.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { sendWaitingTargets } from "../thermostats/target-changes.ts";

export function AccountMenu() {
  const { settings, change } = useLocale();
  const t = useTexts("common");
  const you = useUser()?.you;
  const name = you?.kind === "administrator" ? you.name : undefined;
  const title = useIsPhone() ? t("account.short") : t("account.title");
  const button = (
    <>
      <Icon name="account" />
      {name === undefined ? <span>{title}</span> : <b>{name}</b>}
    </>
  );

  const label = name === undefined ? t("account.title") : t("account.of", { name });
  // A target that is still waiting has to be sent before the user can sign out.
  return (
    <Menu class="account" label={label} button={button} onOpen={sendWaitingTargets}>
      <MenuItem onClick={name === undefined ? askToSignIn : signOut}>
        {name === undefined ? t("signIn") : t("signOut")}
      </MenuItem>
      <hr />
      <RadioButtons
        title={t("language")}
        options={PAGE_OPTIONS.language.map((code) => [code, languageName(code)])}
        selected={settings.language}
        onSelect={(language) => change({ language })}
      />
      <RadioButtons
        title={t("temperature.title", { ns: "kinds" })}
        options={PAGE_OPTIONS.degrees.map((value) => [value, `°${value}`])}
        selected={settings.degrees}
        onSelect={(degrees) => change({ degrees })}
      />
      <RadioButtons
        title={t("theme")}
        options={PAGE_OPTIONS.theme.map((value) => [value, t(`themes.${value}`)])}
        selected={settings.theme}
        onSelect={(theme) => change({ theme })}
      />
    </Menu>
  );
}
