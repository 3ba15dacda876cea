// Previews the removal of the Pis that the user has ticked in the surrounding form.

import { useEffect, useRef, useState } from "preact/hooks";
import { shortId } from "#base/id";
import type { FullAccessDocument } from "#trust/members/schemas";
import { useTexts } from "../texts/locale.ts";
import { Dependents, dependentsPath, useDependents } from "./dependents.tsx";

/** Each of the `items` must have a checkbox in the form, which is named by the item's ID. */
export function TickedPis({ items }: { readonly items: readonly FullAccessDocument[] }) {
  const t = useTexts("access");
  const container = useRef<HTMLDivElement>(null);
  const [ticked, setTicked] = useState(new FormData());
  useEffect(() => {
    const form = container.current?.closest("form") ?? undefined;
    const readTicks = () => setTicked(new FormData(form));
    form?.addEventListener("change", readTicks);
    return () => form?.removeEventListener("change", readTicks);
  }, []);

  const tickedPis = items.filter(({ kind, id }) => kind === "pi" && ticked.has(id));
  // A Pi without a name has never been seen here, so the office has nothing that depends on it.
  const pis = tickedPis.filter(({ name }) => name);
  return (
    <div ref={container}>
      {pis.map(({ id, name }) => (
        <RemovalPreview key={id} id={id} name={name ?? shortId(id)} />
      ))}
      {tickedPis.length > 0 && <p>{t("replacesCertificate")}</p>}
    </div>
  );
}

function RemovalPreview({ id, name }: { readonly id: string; readonly name: string }) {
  const t = useTexts("common");
  const read = useDependents(dependentsPath(`/v1/nodes/${id}`));
  return (
    <section class="fields">
      <h3>{t("removePi", { name })}</h3>
      <Dependents read={read} />
    </section>
  );
}
