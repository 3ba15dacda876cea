import type { SubnetDocument } from "#office/network/schemas";
import { subnetKey } from "../connection/office.ts";
import { compareNames } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";

/** The subnets with a Pi. The list is folded while each of them is fully searched. */
export function Subnets({ subnets }: { subnets: readonly SubnetDocument[] }) {
  const t = useTexts("network");
  if (subnets.length === 0) return null;

  const sorted = [...subnets].sort((left, right) => compareNames(left.subnet, right.subnet));
  const covered = sorted.filter(isCovered).length;
  const isComplete = sorted.every(({ state, partly }) => state === "searched" && !partly);
  return (
    <details class="subnets" open={!isComplete}>
      <summary>
        {t(covered === sorted.length ? "coverageFull" : "coverage", {
          covered,
          count: sorted.length,
        })}
      </summary>
      <ul>
        {sorted.map((one) => (
          <li key={subnetKey(one)}>
            <code>{one.subnet}</code>
            <span class={isCovered(one) || one.state === "starting" ? undefined : "uncovered"}>
              {t(`subnetStates.${one.state}`, { pis: one.searched_by ?? one.pis.join(", ") })}
              {one.partly && isCovered(one) && ` ${t("partly")}`}
            </span>
          </li>
        ))}
      </ul>
      <p class="note">{t("otherSubnets")}</p>
    </details>
  );
}

function isCovered({ state }: SubnetDocument): boolean {
  return state === "searched" || state === "first-sweep";
}
