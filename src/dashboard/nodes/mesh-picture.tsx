import "./mesh-picture.css";
import type { ComponentChildren } from "preact";
import { groupBy } from "../../base/group-by.ts";
import type { NodeDocument } from "../../office/nodes/schemas.ts";
import type { LiveOffice } from "../connection/office.ts";
import { useProblems } from "../problems/reader-problems.ts";
import { compareNames } from "../texts/format.ts";
import { workingLinks } from "./mesh-layout.ts";
import { MeshRing } from "./mesh-ring.tsx";
import { type PicturedPi, type PiLook, useMeshTexts } from "./pictured-pi.tsx";

interface Props {
  readonly office: LiveOffice;
  /** Drawn under the name of each Pi. */
  readonly actionOf?: ((pi: NodeDocument) => ComponentChildren) | undefined;
  /** Drawn under the picture, in its frame. */
  readonly children?: ComponentChildren;
}

/** The mesh as the serving Pi knows it now: all Pis, their links, and whether they agree. */
export function MeshPicture({ office, actionOf, children }: Props) {
  const { nodes, mesh } = office;
  const texts = useMeshTexts();
  const problems = useProblems();
  const sorted = [...nodes.values()].sort(
    (left, right) => compareNames(left.name, right.name) || compareNames(left.id, right.id),
  );
  const links = workingLinks(sorted, mesh);
  const ends = groupBy(
    links.flatMap(([one, other]) => [
      { from: one, to: other },
      { from: other, to: one },
    ]),
    ({ from }) => from,
  );

  const lookOf = ({ id, state }: NodeDocument): PiLook => {
    if (state !== "alive") return state;
    return problems.about("pi", id).length > 0 ? "attention" : "working";
  };
  const pis = sorted.map(
    (pi): PicturedPi => ({
      pi,
      look: lookOf(pi),
      isServing: pi.id === mesh.self,
      neighbours: (ends.get(pi.id) ?? []).flatMap(({ to }) => nodes.get(to)?.name ?? []).sort(),
    }),
  );
  const online = sorted.filter(({ state }) => state === "alive").length;
  return (
    <section class="panel mesh-picture" aria-label={texts.picture}>
      <div class="mesh-summary">
        <p class="mesh-count">{texts.summary(online, pis.length, links.length)}</p>
      </div>
      <MeshRing pis={pis} links={links} actionOf={actionOf} />
      {children}
    </section>
  );
}
