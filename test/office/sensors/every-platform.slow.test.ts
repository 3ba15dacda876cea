import test from "node:test";
import { MINUTE_MS } from "#base/time/time";
import { walkPlatforms } from "./every-platform.ts";

test("on every platform, 40 minutes of steady values raise no problem, but stopping does", (t) =>
  walkPlatforms(t, 40 * MINUTE_MS));
