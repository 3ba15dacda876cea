// This code comes with the first load, because it has to work when other files are missing.

import { cacheFiles, isFileMissing, listPageFiles } from "../browser/page-files.ts";
import { useShared } from "../browser/shared.ts";
import { useInterval } from "../browser/use-now.ts";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

const CHECK_MS = 180_000;

/** Offers a reload if a file is missing. The user decides, because it signs her out. */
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
  // The name of a script has the hash of its content.
  const scripts = [...document.querySelectorAll('script[src^="/assets/"]')];
  const isCurrent = scripts.every((script) => paths.includes(script.getAttribute("src") ?? ""));
  if (isCurrent && !isFileMissing.value) return;

  // A page that can't start would never reload again.
  await cacheFiles(paths);
  location.reload();
}
