import type { MeshDocument, NodeDocument } from "../../office/nodes/schemas.ts";
import type { LiveOffice } from "../connection/office.ts";
import { useLocale } from "../texts/locale.ts";

interface PlacedNode {
  readonly node: NodeDocument;
  readonly x: number;
  readonly y: number;
}

/** The size of the SVG's view box. */
const WIDTH = 560;
const HEIGHT = 340;
/** Leaves room for the names, also with the larger letters on a phone. */
const RADIUS_X = 180;
const RADIUS_Y = 125;
const LABEL_GAP = 26;
const NODE_RADIUS = 9;
/** With more nodes, the names would overlap. Pointing at a node shows its name. */
const NAMES_MAX = 8;

/** The nodes on a ring, with a line for each active link. */
export function MeshGraph({ nodes, mesh }: Pick<LiveOffice, "nodes" | "mesh">) {
  const { texts } = useLocale();
  const placed = placeNodes([...nodes.values()]);
  const links = findLinks(placed, mesh);
  const offline = placed.filter(({ node }) => node.state !== "alive").length;
  const roleOf = (id: string) => (id === mesh.self ? "self" : "other");
  const summary = texts.meshSummary(placed.length, links.length, offline);
  return (
    <figure class="panel mesh-graph">
      <svg viewBox={`0 0 ${WIDTH} ${HEIGHT}`} role="img" aria-label={summary}>
        {links.map((path) => (
          <path key={path} class="link" d={path} />
        ))}
        {placed.map(({ node: { id, name, state }, x, y }) => (
          <g key={id} class={`dot ${state === "alive" ? "alive" : "silent"} ${roleOf(id)}`}>
            <title>{`${name}, ${texts.nodeStates[state]}`}</title>
            {id === mesh.self && <circle class="ring" cx={x} cy={y} r={NODE_RADIUS + 5} />}
            <circle cx={x} cy={y} r={NODE_RADIUS} />
            {state !== "alive" && <path d={`M${x - 4} ${y - 4}l8 8m0-8l-8 8`} />}
            <text x={x} y={y < HEIGHT / 2 ? y - LABEL_GAP : y + LABEL_GAP}>
              {placed.length > NAMES_MAX ? "" : name}
            </text>
          </g>
        ))}
      </svg>
      <figcaption>{summary}</figcaption>
    </figure>
  );
}

function placeNodes(nodes: readonly NodeDocument[]): readonly PlacedNode[] {
  return [...nodes]
    .sort((left, right) => left.name.localeCompare(right.name) || (left.id < right.id ? -1 : 1))
    .map((node, index, all) => {
      const angle = (2 * Math.PI * index) / all.length;
      // A single node is in the centre.
      const scale = all.length === 1 ? 0 : 1;
      const x = WIDTH / 2 + scale * RADIUS_X * Math.sin(angle);
      return { node, x, y: HEIGHT / 2 - scale * RADIUS_Y * Math.cos(angle) };
    });
}

/**
 * The SVG path of each link. This node knows its own links. A link between two others counts only
 * if both report it, because a node that was cut off still reports its old links.
 */
function findLinks(placed: readonly PlacedNode[], mesh: MeshDocument): readonly string[] {
  const reports = (one: NodeDocument, other: NodeDocument) =>
    other.id === mesh.self || (one.id === mesh.self ? mesh.active : one.links).includes(other.id);
  return placed.flatMap((from, at) =>
    placed
      .slice(at + 1)
      .filter((to) => reports(from.node, to.node) && reports(to.node, from.node))
      .map((to) => `M${from.x} ${from.y}L${to.x} ${to.y}`),
  );
}
