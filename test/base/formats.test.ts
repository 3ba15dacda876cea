import assert from "node:assert/strict";
import { test } from "node:test";
import { Formats } from "#base/language/formats";
import { ageText, spanText } from "#base/time/duration";

const AT_MS = Date.UTC(2026, 11, 21, 14, 5);

function samples(formats: Formats): string {
  const dates = [formats.date(AT_MS), formats.date(AT_MS, "digits")];
  const times = [formats.time(AT_MS), formats.hours("08:30-24:00")];
  return [formats.fixed(1_350.5, 1), ...dates, ...times].join(" | ");
}

test("numbers, dates and times follow the locale, while words follow the language", () => {
  assert.equal(
    samples(new Formats("en", "en-US")),
    "1,350.5 | Dec 21 | 12/21/2026 | 2:05 PM | 8:30 AM-12 AM",
  );
  assert.equal(
    samples(new Formats("en", "de-DE")),
    "1.350,5 | 21 Dec | 21.12.2026 | 14:05 | 08:30-24:00",
  );
});

test("without a suitable locale, formats follow the language and use the 24-hour clock", () => {
  for (const locale of [undefined, "C", "POSIX", "en-US@posix", "zz", "pt-PT"]) {
    assert.equal(
      samples(new Formats("en", locale)),
      "1,350.5 | 21 Dec | 2026-12-21 | 14:05 | 08:30-24:00",
    );
  }
});

test("a value that rounds to zero has no sign", () => {
  assert.equal(new Formats("en").fixed(-0.04, 1), "0.0");
});

test("a long duration is shown to the minute, but a long age is rounded down", () => {
  const spansMs = [40, 59.6, 60, 3_600, 5_400, 9_000, 200_000].map((seconds) => seconds * 1_000);

  assert.equal(spansMs.map(spanText).join(), "40 s,1 min,1 min,1 h,90 min,2 h 30 min,55 h 33 min");
  assert.equal(spansMs.map(ageText).join(), "40 s,1 min,1 min,1 h,90 min,2 h,2 d");
});
