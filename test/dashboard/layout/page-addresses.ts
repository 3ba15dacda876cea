// The addresses of all pages of the office in `offices.ts`.

import { SETTINGS_PAGES } from "#office/settings/shared/settings-pages";

/** The pages of the views whose address isn't simply `#/VIEW`. */
const PAGES: Readonly<Record<string, readonly string[]>> = {
  office: ["/#/", "/#/?view=plan"],
  room: ["/#/room/lab"],
  pi: ["/#/pis/lab-pi"],
  device: ["/#/devices/heater"],
  "add-device": ["/#/devices/new/plug/relay"],
  settings: SETTINGS_PAGES.map((page) => `/#/settings/${page}`),
  wall: ["/wall"],
  sign: ["/sign?room=reception"],
};

export function addressesOf(view: string): readonly string[] {
  return PAGES[view] ?? [`/#/${view}`];
}
