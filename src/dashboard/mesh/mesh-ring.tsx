// Draws the mesh of a small office as a ring of Pis. The labels are cells of a CSS grid around the
// ring, so that long names can't overlap.
//
// A "seat" is a Pi's position on the ring, in percent of the picture's size. During a network
// partition, `half` says which side a Pi is on, and a line is drawn between the two sides.

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { NodeDocument } from "#office/nodes/schemas";
import { piHref } from "../browser/route.ts";
import { type PiConnection, partitionLine, ringLayout, ringPath } from "./mesh-layout.ts";
import { lookClass, type PicturedPi, PiLabel, PiSign, Pulse } from "./pictured-pi.tsx";

interface Props {
  readonly pis: readonly PicturedPi[];
  readonly connections: readonly PiConnection[];
  /** The items of `connections` to highlight. They are compared by identity. */
  readonly newConnections?: readonly PiConnection[];
  readonly actionOf?: ((pi: NodeDocument) => ComponentChildren) | undefined;
}

export function MeshRing({ pis, connections, newConnections = [], actionOf }: Props) {
  // This is the ID of the hovered or focused Pi, whose connections are highlighted, or "" for none.
  const [pointedAt, setPointedAt] = useState("");
  const layout = ringLayout(pis.length);
  const partition = partitionLine(
    layout,
    pis.map(({ half }) => half),
  );
  const seatOf = (id: string) => pis.findIndex(({ pi }) => pi.id === id);
  const seated = layout.seats.flatMap((seat, index) => {
    const pictured = pis[index];
    return pictured === undefined ? [] : { seat, pictured, id: pictured.pi.id };
  });

  const pointerHandlers = (id: string) => ({
    onMouseEnter: () => setPointedAt(id),
    onMouseLeave: () => setPointedAt(""),
    onFocusIn: () => setPointedAt(id),
    onFocusOut: () => setPointedAt(""),
  });

  return (
    <div class="mesh-ring" data-pis={pis.length} style={{ "--rows": layout.rows }}>
      <div class="ring-field" aria-hidden="true" style={{ gridRow: `2 / span ${layout.rows}` }}>
        <svg
          class="mesh-connections"
          viewBox="0 0 100 100"
          preserveAspectRatio="none"
          aria-hidden="true"
        >
          {connections.map((connection) => (
            <path
              key={connection.join()}
              class={connection.includes(pointedAt) ? "is-pointed-at" : undefined}
              data-new={newConnections.includes(connection) || undefined}
              d={ringPath(layout, seatOf(connection[0]), seatOf(connection[1]))}
            />
          ))}
          {partition && <line class="mesh-partition" {...partition} />}
        </svg>
        {seated.map(({ id, seat, pictured }) => (
          <a
            key={id}
            class={`pi-disc ${lookClass(pictured)}`}
            style={{ left: `${seat.x}%`, top: `${seat.y}%` }}
            href={piHref(id)}
            tabindex={-1}
            {...pointerHandlers(id)}
          >
            <PiSign look={pictured.look} />
            <Pulse arrival={pictured.arrival} />
          </a>
        ))}
      </div>
      {seated.map(({ id, seat, pictured }) => (
        <div
          key={id}
          class={`ring-seat at-${seat.side}`}
          style={{ gridRow: `${seat.row + 1}`, "--offset": Math.abs(seat.x - 50) / 100 }}
          data-pi={pictured.pi.name}
          {...pointerHandlers(id)}
        >
          <PiLabel pictured={pictured} />
          {actionOf?.(pictured.pi)}
        </div>
      ))}
    </div>
  );
}
