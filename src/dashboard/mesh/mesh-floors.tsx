// Draws the mesh of an office that has too many Pis for the ring in mesh-ring.tsx.

import type { ComponentChildren, RefObject } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { NodeDocument } from "#office/nodes/schemas";
import { trueLast } from "../browser/sorting.ts";
import type { LiveOffice } from "../connection/office.ts";
import { floorTitle } from "../floors/floors.tsx";
import { compareNames, roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";
import { arcPath, listNeighbours, type PiConnection } from "./mesh-layout.ts";
import { lookClass, type PicturedPi, PiLabel, PiSign, Pulse } from "./pictured-pi.tsx";

interface Props {
  readonly pis: readonly PicturedPi[];
  readonly connections: readonly PiConnection[];
  readonly rooms: LiveOffice["rooms"];
  /** Renders an action for the selected Pi. The demo uses it for the button that unplugs the Pi. */
  readonly actionOf: ((pi: NodeDocument) => ComponentChildren) | undefined;
}

/**
 * Shows each Pi as a dot, grouped by floor. Only the selected Pi shows its name and connections.
 * The dots are radio buttons, so the Tab key stops at them once, and the arrow keys move between
 * them.
 */
export function MeshFloors({ pis, connections, rooms, actionOf }: Props) {
  const t = useTexts("common");
  const tMesh = useTexts("mesh");
  const [chosenId, choose] = useState("");
  // Until the user chooses a Pi, select the one that the dashboard gets its data from.
  const chosen = pis.find(({ pi }) => pi.id === chosenId) ?? pis.find(({ isServing }) => isServing);
  const selectedId = chosen?.pi.id ?? "";
  const neighbours = listNeighbours(selectedId, connections);
  const container = useRef<HTMLDivElement>(null);
  const paths = useConnectionPaths(container, selectedId, neighbours);

  // Pis without a floor or a building have the title "", and come last.
  const floors = [...Map.groupBy(pis, ({ pi }) => floorTitle(rooms.get(pi.room), t))].sort(
    ([left], [right]) => trueLast(left === "", right === "") || compareNames(left, right),
  );

  const dot = (pictured: PicturedPi) => {
    const { id, name, room } = pictured.pi;
    const label = `${name}, ${roomName(room)}, ${tMesh(`looks.${pictured.look}`)}`;
    const neighbourClass = neighbours.includes(id) ? " is-neighbour" : "";
    return (
      <span key={id} class="pi-dot">
        <input
          type="radio"
          name="pictured-pi"
          value={id}
          title={label}
          aria-label={label}
          checked={id === selectedId}
          onChange={() => choose(id)}
        />
        <span class={`pi-disc ${lookClass(pictured)}${neighbourClass}`}>
          {pictured.look !== "working" && <PiSign look={pictured.look} />}
          <Pulse arrival={pictured.arrival} />
        </span>
      </span>
    );
  };

  return (
    <>
      <p class="note mesh-hint">{tMesh("choosePi")}</p>
      <div class="mesh-floors" ref={container}>
        {floors.map(([title, onFloor]) => (
          <fieldset key={title}>
            {floors.length > 1 && <legend>{title || t("noFloor")}</legend>}
            {onFloor.map(dot)}
          </fieldset>
        ))}
        <svg class="mesh-connections" aria-hidden="true">
          {paths.map((path) => (
            <path key={path} d={path} />
          ))}
        </svg>
      </div>
      {chosen !== undefined && (
        <div class="mesh-chosen">
          <span class={`pi-disc ${lookClass(chosen)}`}>
            <PiSign look={chosen.look} />
          </span>
          <PiLabel pictured={chosen} />
          {actionOf?.(chosen.pi)}
        </div>
      )}
    </>
  );
}

/**
 * Returns the SVG paths from one Pi's dot to the dots of other Pis, in pixels. CSS positions the
 * dots, so they have to be measured after each render and resize.
 */
function useConnectionPaths(
  container: RefObject<HTMLElement | null>,
  selectedId: string,
  others: readonly string[],
) {
  const [paths, setPaths] = useState<readonly string[]>([]);
  const measure = () => {
    const frame = container.current?.getBoundingClientRect();
    const centreOf = (id: string) => {
      const box = container.current?.querySelector(`[value="${id}"]`)?.getBoundingClientRect();
      if (frame === undefined || box === undefined) return undefined;
      return { x: box.x + box.width / 2 - frame.x, y: box.y + box.height / 2 - frame.y };
    };

    const start = centreOf(selectedId);
    const next = others.map(centreOf).flatMap((end) => (start && end ? arcPath(start, end) : []));
    if (next.join() !== paths.join()) setPaths(next);
  };

  useLayoutEffect(measure);
  useEffect(() => {
    // A new observer always fires once, so a resize between two renders can't be missed.
    const observer = new ResizeObserver(measure);
    if (container.current !== null) observer.observe(container.current);
    return () => observer.disconnect();
  });
  return paths;
}
