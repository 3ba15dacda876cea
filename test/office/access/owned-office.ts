import type { TestContext } from "node:test";
import { simSigner } from "../../simulator/trust.ts";
import { MemoryOffice } from "../../support/memory-office.ts";

export const OLIVIA = simSigner("Olivia");
export const BEA = simSigner("Bea");
export const RUI = simSigner("Rui");
export const VISITOR = { ip: "10.0.0.7" };
export const TARGET = { key: "target/lab/temperature", value: { value: 21, before: null } };

export const linkOfRui = (endsMs: number | null = null) => ({
  key: `link/${RUI.id}`,
  value: { name: "Rui", role: "use", endsMs },
});

/** The only Pi of an office. Olivia is its owner, and Bea an administrator. */
export async function ownedPi(context: TestContext) {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  await pi.change([{ key: "owner", value: { name: "Olivia", key: OLIVIA.id } }]);
  await pi.change([{ key: "administrators", value: [{ name: "Bea", key: BEA.id }] }], OLIVIA);
  return pi;
}
