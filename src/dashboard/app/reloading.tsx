// Reloads the dashboard when its scripts are missing or outdated, for example after an update.
//
// This file must not be loaded on demand, because it has to work when other files fail to load.

import { cacheFiles, isFileMissing, listPageFiles } from "../browser/page-files.ts";
import { useShared } from "../browser/shared.ts";
import { useInterval } from "../browser/timers.ts";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

const CHECK_MS = 180_000;

/** Offers to reload the page if a file failed to load, and leaves the decision to the user. */
export function ReloadOffer() {
  const t = useTexts("common");
  const reload = () => location.reload();
  if (!useShared(isFileMissing)) return null;

  return (
    <p class="panel refused" aria-live="polite">
      {t("fileMissing")} <SmallButton onClick={reload}>{t("reload")}</SmallButton>{" "}
      <SmallButton onClick={() => isFileMissing.set(false)}>{t("notNow")}</SmallButton>
    </p>
  );
}

/** Reloads a wall screen or door sign after an update of Watercooler, or if a file is missing. */
export function AutomaticReload() {
  // After a failure, the next check tries again.
  useInterval(CHECK_MS, () => reloadIfNeeded().catch(() => {}));
  return null;
}

async function reloadIfNeeded(): Promise<void> {
  const paths = await listPageFiles();
  // A script's name contains a hash of its content, so an outdated script is no longer listed.
  const scripts = [...document.querySelectorAll('script[src^="/assets/"]')];
  const isCurrent = scripts.every((script) => paths.includes(script.getAttribute("src") ?? ""));
  if (isCurrent && !isFileMissing.value) return;

  // Cache all files first. If the reloaded page couldn't start, nothing would reload it again.
  await cacheFiles(paths);
  location.reload();
}
