import test from "node:test";
import { checkLossyOffice } from "./lossy-office.ts";

test("eight Pis hear 100 sensors while each Pi dies in turn", (t) =>
  checkLossyOffice(t, { pis: 8, senders: 100, kills: 8, seed: 1 }));
