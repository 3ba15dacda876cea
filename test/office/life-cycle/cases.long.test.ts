import test from "node:test";
import { CASES } from "./cases.ts";
import { checkCase } from "./search.ts";

for (const [name, steps] of Object.entries(CASES))
  test(`the office follows ${name}`, () => checkCase(steps));
