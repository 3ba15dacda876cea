import test from "node:test";
import { DAY_MS } from "#base/time/time";
import { checkPoorWifi } from "./poor-wifi.ts";

for (const dying of ["broker", "plug", "pi"] as const) {
  test(`a third of a day of poor Wi-Fi is no problem, but a dead ${dying} is`, (context) =>
    checkPoorWifi(context, DAY_MS / 3, dying));
}
