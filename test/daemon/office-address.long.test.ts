import test, { after, before } from "node:test";
import { GuideOffice, guideOfficeMissing, OFFICE_URL } from "../support/guide-office.ts";
import type { Host } from "../support/lan.ts";
import { assertWithin, until } from "../support/until.ts";

const skip = guideOfficeMissing();
const TIMES = 10;
/** Chromium caches an address for a minute, although the mDNS record's TTL is only 4 seconds. */
const RELOAD_MS_MAX = 70_000;

let office: GuideOffice;
before(async () => {
  if (skip === false) office = await GuideOffice.start();
});
after(() => office?.remove());

const FAILURES = [
  {
    name: "killed",
    newsMsMax: 2_000,
    begin: (pi: Host) => office.kill(pi),
    end: (pi: Host) => office.startAgain(pi),
  },
  {
    name: "unplugged",
    newsMsMax: 10_000,
    begin: (pi: Host) => office.unplug(pi),
    end: (pi: Host) => office.plugIn(pi),
  },
];

const seconds = (ms: number) => (ms / 1_000).toFixed(1);

for (const { name, newsMsMax, begin, end } of FAILURES) {
  test(`the dashboard updates again soon after its Pi is ${name}, ${TIMES} times in a row`, {
    skip,
  }, async () => {
    const tab = await office.open();
    const tookMs: number[] = [];
    for (let time = 0; time < TIMES; time++) {
      const pi = await tab.servingPi();
      const lostMs = performance.now();
      await begin(pi);
      await office.sendNews(tab);
      tookMs.push(performance.now() - lostMs);
      await end(pi);
      await office.allInContact();
    }

    await tab.page.close();
    console.log(`# ${name}: news after ${tookMs.map(seconds).join(", ")} s`);
    assertWithin(Math.max(...tookMs), newsMsMax);
  });

  test(`reloading the dashboard works again after its Pi is ${name}`, { skip }, async () => {
    const tab = await office.open();
    const pi = await tab.servingPi();
    await begin(pi);

    const reload = () =>
      tab.page.goto(OFFICE_URL, { timeout: 3_000 }).then(
        () => true,
        () => tab.page.waitForTimeout(1_000).then(() => false),
      );
    const tookMs = await until("the page loads", reload);
    await tab.isLive();

    await tab.page.close();
    await end(pi);
    await office.allInContact();
    console.log(`# ${name}: a reload works after ${seconds(tookMs)} s`);
    assertWithin(tookMs, RELOAD_MS_MAX);
  });
}
