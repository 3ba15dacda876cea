import test from "node:test";
import { parseSeeds } from "../model/search.ts";
import { checkSeed } from "./search.ts";

for (const seed of parseSeeds(process.env.MODEL_SEEDS ?? "1-300")) {
  test(`after the generated edits ${seed}, the office works like its twin and keeps its past`, () =>
    checkSeed(seed));
}
