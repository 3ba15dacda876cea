// The picture of the mesh on the Pis page. It shows all Pis, their connections, and whether their
// data agrees, as seen by the Pi that serves the page. A few Pis are drawn on a ring, and a larger
// number as dots on their floors.

import { currentValue } from "#office/rooms/shared/current-value";
import { useShared } from "../browser/shared.ts";
import { useTexts } from "../texts/locale.ts";
import "./mesh-picture.css";
import type { ComponentChildren } from "preact";
import type { MeshDocument, NodeDocument } from "#office/nodes/schemas";
import type { ReadingDocument } from "#office/rooms/schemas";
import { isOfficeLost, type LiveOffice } from "../connection/office.ts";
import { useReadings } from "../devices/use-devices.ts";
import { useProblems } from "../problems/reader-problems.ts";
import { compareNames } from "../texts/format.ts";
import { useArrivals } from "./arrivals.ts";
import { MeshFloors } from "./mesh-floors.tsx";
import {
  listNeighbours,
  type PiConnection,
  RING_PIS_MAX,
  workingConnections,
} from "./mesh-layout.ts";
import { MeshRing } from "./mesh-ring.tsx";
import type { PicturedPi, PiLook } from "./pictured-pi.tsx";

/**
 * Describes both halves of a network partition. Only the demo can provide this, because a real Pi
 * can't tell whether other Pis are cut off or have stopped.
 */
export interface PartitionedMesh {
  readonly title: string;
  readonly help: string;
  readonly connections: readonly PiConnection[];
  readonly pis: readonly {
    readonly id: string;
    readonly isRunning: boolean;
    readonly half: PicturedPi["half"];
  }[];
}

interface Props {
  readonly office: LiveOffice;
  /** Returns a control to show below a Pi's name. */
  readonly actionOf?: ((pi: NodeDocument) => ComponentChildren) | undefined;
  /** If set, this is drawn instead of the serving Pi's view of the mesh. */
  readonly partitioned: PartitionedMesh | undefined;
  /** The connections to highlight. */
  readonly newConnections: readonly PiConnection[];
}

/**
 * Returns the Pis and the connections to draw, and whether the Pis are in sync. `readings` is passed
 * on to `useArrivals`.
 */
export function usePicturedMesh(
  office: LiveOffice,
  partitioned?: PartitionedMesh,
  readings?: readonly ReadingDocument[],
) {
  const { nodes, mesh } = office;
  const t = useTexts("mesh");
  const arrivals = useArrivals(office, readings);
  const problems = useProblems();
  // This is true while the browser can't reach any Pi, and only has the last known data.
  const isDisconnected = useShared(isOfficeLost);

  const sorted = [...nodes.values()].sort(
    (left, right) => compareNames(left.name, right.name) || compareNames(left.id, right.id),
  );
  const connections = partitioned?.connections ?? workingConnections(sorted, mesh);

  const inPartition = new Map(partitioned?.pis.map((pi) => [pi.id, pi]));
  const lookOf = ({ id, state }: NodeDocument): PiLook => {
    if (partitioned) return inPartition.get(id)?.isRunning ? "working" : "offline";
    if (state !== "online") return state;
    return problems.about("pi", id).length > 0 ? "attention" : "working";
  };
  const temperatureIn = (room: string) => {
    const reading = office.rooms.get(room)?.readings.temperature;
    return reading && currentValue(reading);
  };
  const pis = sorted.map(
    (pi): PicturedPi => ({
      pi,
      look: lookOf(pi),
      half: inPartition.get(pi.id)?.half,
      arrival: arrivals.get(pi.id),
      temperature: temperatureIn(pi.room),
      isServing: !isDisconnected && pi.id === mesh.self,
      neighbours: listNeighbours(pi.id, connections)
        .flatMap((id) => nodes.get(id)?.name ?? [])
        .sort(),
    }),
  );

  const agreement = isDisconnected ? "no-answer" : mesh.agreement.state;
  const { agreeing } = mesh.agreement;
  // Offline Pis matter more than the others being in sync, so the title counts them instead.
  const count = agreement === "online-agree" ? pis.length - agreeing : agreeing;
  const key = agreement === "all-agree" && count === 2 ? "both-agree" : agreement;
  const title = t(`agreement.${key}`, { count, total: pis.length });
  return { pis, connections, agreement, title } as const;
}

export function MeshPicture({ office, actionOf, partitioned, newConnections }: Props) {
  const t = useTexts("mesh");
  const readings = useReadings(office).data;
  const { pis, connections, agreement, title } = usePicturedMesh(office, partitioned, readings);
  const offline = pis.filter(({ look }) => look === "offline" || look === "stopped").length;
  const highlighted = connections.filter((connection) =>
    newConnections.some((added) => added.join() === connection.join()),
  );

  return (
    <section class="panel mesh-picture" aria-label={t("picture")}>
      <div class="mesh-summary">
        {partitioned && agreement !== "no-answer" ? (
          <Agreement state="differing" title={partitioned.title} help={partitioned.help} />
        ) : (
          <Agreement state={agreement} title={title} help={t(`agreementHelp.${agreement}`)} />
        )}
        <p class="mesh-count">
          <span>
            {t(offline > 0 ? "summaryWithOffline" : "summary", {
              count: pis.length,
              connections: connections.length,
              offline,
            })}
          </span>{" "}
          {highlighted.length > 0 && (
            <span class="mesh-new">{t("newConnections", { count: highlighted.length })}</span>
          )}
        </p>
      </div>
      {pis.length <= RING_PIS_MAX ? (
        <MeshRing
          pis={pis}
          connections={connections}
          newConnections={highlighted}
          actionOf={actionOf}
        />
      ) : (
        <MeshFloors pis={pis} connections={connections} rooms={office.rooms} actionOf={actionOf} />
      )}
      {!partitioned && <p class="note mesh-legend">{t("legend")}</p>}
    </section>
  );
}

type ShownAgreement = MeshDocument["agreement"]["state"] | "no-answer";

const QUESTION_MARK = "M9 9.2a3 3 0 1 1 4.6 2.6c-1 .7-1.6 1.2-1.6 2.4M12 17.6v.1";
const AGREEMENT_ICON_PATHS: Readonly<Record<ShownAgreement, string>> = {
  "all-agree": "M6.5 12.5l3.7 3.7 7.3-8",
  "online-agree": "M12 6.5v7M12 17.6v.1",
  differing: "M6 9h12l-3-3M18 15H6l3 3",
  unknown: QUESTION_MARK,
  "no-answer": QUESTION_MARK,
  alone: "M12 14a2 2 0 1 0 0-4 2 2 0 0 0 0 4Z",
};

function Agreement({
  state,
  title,
  help,
}: {
  readonly state: ShownAgreement;
  readonly title: string;
  readonly help: string;
}) {
  return (
    <div class="mesh-agreement" data-state={state}>
      <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
        <path d={AGREEMENT_ICON_PATHS[state]} />
      </svg>
      <div>
        <h3>{title}</h3>
        <p>{help}</p>
      </div>
    </div>
  );
}
