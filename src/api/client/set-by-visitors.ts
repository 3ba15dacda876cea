import type { Change } from "#base/change";
import { mappingOf } from "#base/settings/values";
import type { endingVisitorRights } from "#office/settings/changes";
import { isVisitorTarget } from "#office/settings/shared/visitor-targets";
import type { Session } from "./access.ts";

/** The changes that visitors made with these rights, without those that no visitor may make. */
export async function setByVisitors(
  { send }: Pick<Session, "send">,
  rights: ReturnType<typeof endingVisitorRights>,
) {
  const all = (await send("GET", "/v1/changes/of-visitors")) as readonly Change[];
  return all.filter(({ key, value }) => {
    const [table, , kind = ""] = key.split("/");
    if (table === "phone") return rights.includes("phones");
    if (!rights.includes("targets")) return false;
    if (table === "target") return isVisitorTarget(kind, mappingOf(value).value);

    const isMode = typeof value === "string";
    return table === "thermostat" && (isMode || isVisitorTarget("temperature", value));
  });
}
