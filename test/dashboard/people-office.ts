import type { TestContext } from "node:test";
import type { Browser } from "playwright-core";
import { ownersByMac } from "#office/network/owners";
import { phoneChange } from "#office/people/changes";
import { peopleFeature } from "#office/people/feature";
import { AS_ADMINISTRATOR, kitchenPi, serve } from "../support/api-harness.ts";
import { openPage, staticDir } from "./six-rooms.ts";

export const macOf = (number: number) => `3c:22:fb:00:00:0${number}`;
export const privateMacOf = (number: number) => `02:00:00:00:00:0${number}`;

/** Serves a Pi on which each of these people has registered a phone. */
export async function servePeople(context: TestContext, names: readonly string[] = []) {
  const pi = await kitchenPi(context);
  const { clock } = pi.host.parts;
  // The page shows a time without its date only for today.
  clock.step(Date.now() - clock.wallMs());
  await pi.change(names.map((name, at) => phoneChange(macOf(at + 1), name, `${at}`.repeat(8))));
  const { port } = await serve(context, { pi, staticDir });
  const registered = () => [...ownersByMac(pi.context.replica)];

  /** A browser on the Pi itself has no MAC address, so the test gives it one. */
  const browseAs = (mac: string) => {
    const ip = "192.0.2.9";
    pi.see(mac, ip);
    pi.use(peopleFeature).hostOf = async () => ({
      mac,
      ip,
      owner: new Map(registered()).get(mac),
    });
  };

  /** Opens the page of an administrator who agrees to each question. */
  const openAsAdministrator = async (browser: Browser | undefined) => {
    const opened = await openPage(browser, context, port, { extraHTTPHeaders: AS_ADMINISTRATOR });
    const questions: string[] = [];
    opened.page.on("dialog", (dialog) => {
      questions.push(dialog.message());
      void dialog.accept();
    });
    return { ...opened, questions };
  };
  return { pi, port, registered, browseAs, openAsAdministrator };
}
