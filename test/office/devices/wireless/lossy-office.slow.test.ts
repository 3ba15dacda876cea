import test from "node:test";
import { checkLossyOffice } from "./lossy-office.ts";

test("four Pis write each value of ten sensors once, and miss no door while one dies", (t) =>
  checkLossyOffice(t, { pis: 4, senders: 10, kills: 2, seed: 1 }));
