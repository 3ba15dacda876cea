// The mesh on the home page. A small office gets a live diagram after its rooms. A large office gets
// a summary, because its Pis wouldn't fit into a card.

import "./home-mesh.css";
import type { LiveOffice } from "../connection/office.ts";
import { useTexts } from "../texts/locale.ts";
import { RING_PIS_MAX } from "./mesh-layout.ts";
import { usePicturedMesh } from "./mesh-picture.tsx";
import { MeshRing } from "./mesh-ring.tsx";
import { Pulse } from "./pictured-pi.tsx";

/** A card of the same size as a room's. */
export function MeshCard({ office }: { office: LiveOffice }) {
  const t = useTexts("mesh");
  const { pis, connections, title, agreement } = usePicturedMesh(office);

  return (
    <section class="surface mesh-picture mesh-card" aria-label={t("picture")}>
      <h3 class={agreement === "online-agree" ? "tone-warning" : undefined}>
        <a href="#/pis">{title}</a>
      </h3>
      <p>{t("noServer", { name: office.self.name })}</p>
      {pis.length <= RING_PIS_MAX && <MeshRing pis={pis} connections={connections} />}
    </section>
  );
}

/** One line beside the page's title. Its dot lights up when a reading arrives from any Pi. */
export function MeshSummary({ office }: { office: LiveOffice }) {
  const t = useTexts("mesh");
  const { pis, title, agreement } = usePicturedMesh(office);
  const [latest] = pis
    .flatMap(({ arrival }) => arrival ?? [])
    .sort((left, right) => right.measuredMs - left.measuredMs);

  return (
    <a class="mesh-line" data-state={agreement} href="#/pis">
      <span class="mesh-line-dot">
        <Pulse arrival={latest} />
      </span>
      {agreement === "all-agree" ? t("withoutServer", { title }) : title}
    </a>
  );
}
