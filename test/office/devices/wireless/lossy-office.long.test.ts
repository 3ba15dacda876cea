import test from "node:test";
import { checkLossyOffice } from "./lossy-office.ts";

for (const seed of [1, 2, 3]) {
  test(`eight Pis hear 100 sensors while each Pi dies in turn, seed ${seed}`, (t) =>
    checkLossyOffice(t, { pis: 8, senders: 100, kills: 8, seed }));
}
