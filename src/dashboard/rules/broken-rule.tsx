// Says why a rule can't work, below its sentence in the list of rules.

import { useState } from "preact/hooks";
import type { RuleDocument } from "#office/settings/schemas";
import { errorText, send, type WriteResult } from "../connection/requests.ts";
import { useForm } from "../forms/form-context.ts";
import { SmallButton } from "../parts/controls.tsx";
import { ProblemNotes } from "../problems/notes.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import { useTexts } from "../texts/locale.ts";
import { findBrokenReferences } from "./broken-references.ts";

export function BrokenRule({ id }: { readonly id: string }) {
  const tCommon = useTexts("common");
  const { texts } = useForm();
  const problems = findBrokenReferences(useProblems().all, `rule/${id}`);
  const [result, setResult] = useState<WriteResult>();
  if (problems.length === 0) return null;

  // Nothing has to change in a rule that was made for an earlier device with the same ID,
  // so the page's own button for saving wouldn't appear.
  const isForFormerDevice = problems.some(({ figures }) => figures.why === "other-device");
  return (
    <div class="broken">
      <ProblemNotes problems={problems} />
      {isForFormerDevice && (
        <SmallButton onClick={async () => setResult(await saveAgain(id))}>
          {texts.t("rules.saveAgain")}
        </SmallButton>
      )}
      {result?.ok === false && (
        <p class="mistake" role="alert">
          {errorText(result, tCommon)}
        </p>
      )}
    </div>
  );
}

/** Stores a rule unchanged, which ties it to the device that has its device's ID now. */
async function saveAgain(id: string): Promise<WriteResult> {
  const path = `/v1/rules/${id}`;
  const latest = await send<RuleDocument>("GET", path);
  if (!latest.ok) return latest;

  return send("PUT", path, latest.document.rule, { ifMatch: latest.etag });
}
