import test from "node:test";
import { HOUR_MS } from "#base/time/time";
import { walkPlatforms } from "./every-platform.ts";

test("on every platform, a day of steady values raises no problem, but stopping does", (t) =>
  walkPlatforms(t, 25 * HOUR_MS));
