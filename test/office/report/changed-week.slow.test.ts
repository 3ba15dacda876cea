import test from "node:test";
import { changedWeek } from "./changed-week.ts";

test("all Pis give the same report of a week with changes, also without its minutes", (context) =>
  changedWeek(context, { raw: "2h", minutes: "8d" }, 10));
