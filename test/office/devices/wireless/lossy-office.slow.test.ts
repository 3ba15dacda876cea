import test from "node:test";
import { checkLossyOffice } from "./lossy-office.ts";

test("four Pis publish each value of ten sensors once, and miss no door event when a Pi dies", (t) =>
  checkLossyOffice(t, { pis: 4, senders: 10, kills: 2, seed: 1 }));
