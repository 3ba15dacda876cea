// Lets an administrator move rooms on a floor plan, by dragging them or with the arrow keys, and
// saves their positions. A position is a share of the plan's width and height.

import type { TargetedPointerEvent } from "preact";
import { useRef, useState } from "preact/hooks";
import type { PlanPlace } from "#office/rooms/schemas";
import { errorText, send } from "../connection/requests.ts";
import { useTexts } from "../texts/locale.ts";

/** How far an arrow key moves a room. */
const KEY_STEP = 0.02;
/** How far a room stays from the edges. */
const EDGE_MARGIN = 0.02;
/** A pointer that moves less than this many pixels is clicking, because hands aren't steady. */
const DRAG_PX_MIN = 4;

const ARROW_KEYS: Readonly<Record<string, PlanPlace>> = {
  ArrowLeft: { x: -KEY_STEP, y: 0 },
  ArrowRight: { x: KEY_STEP, y: 0 },
  ArrowUp: { x: 0, y: -KEY_STEP },
  ArrowDown: { x: 0, y: KEY_STEP },
};

/**
 * Returns the positions of the rooms that are being dragged or saved, which override the stored
 * ones. `refresh` reloads the stored positions.
 */
export function useMovedRooms(refresh: () => unknown, setError: (text: string) => void) {
  const t = useTexts("common");
  const [moved, setMoved] = useState<Readonly<Record<string, PlanPlace | undefined>>>({});
  const lastSave = useRef(Promise.resolve());
  const lastDrops = useRef(new Map<string, PlanPlace>());

  const move = (room: string, position: PlanPlace) =>
    setMoved((before) => ({ ...before, [room]: position }));

  const save = async (room: string, position: PlanPlace) => {
    // Holding an arrow key moves a room faster than its positions can be saved.
    if (lastDrops.current.get(room) !== position) return;

    const result = await send("PUT", `/v1/plan/places/${room}`, position);
    setError(result.ok ? "" : errorText(result, t));
  };

  const drop = async (room: string, position: PlanPlace) => {
    move(room, position);
    lastDrops.current.set(room, position);
    // Requests could overtake each other, so each one waits for the one before it.
    lastSave.current = lastSave.current.then(() => save(room, position));
    await lastSave.current;
    await refresh();
    // The user may have moved the room again in the meantime.
    setMoved((before) => (before[room] === position ? { ...before, [room]: undefined } : before));
  };
  return { moved, move, drop };
}

export interface Movable {
  readonly position: PlanPlace;
  /** Shows the room at a position without saving it. */
  onMove(position: PlanPlace): void;
  onDrop(position: PlanPlace): void;
}

interface Drag {
  readonly pointerId: number;
  /** Where the pointer was pressed, in pixels, and where the room was at that time. */
  readonly startX: number;
  readonly startY: number;
  readonly from: PlanPlace;
  /** Where the room is now. It is undefined while the press could still be a click. */
  to?: PlanPlace;
}

type PinPointerEvent = TargetedPointerEvent<HTMLElement>;

/** Returns the event handlers for a room's label, which must be a child of the plan's element. */
export function useMoveHandlers({ position, onMove, onDrop }: Movable) {
  const drag = useRef<Drag | undefined>(undefined);

  const follow = ({ pointerId, clientX, clientY, currentTarget }: PinPointerEvent) => {
    const { current } = drag;
    const plan = currentTarget.parentElement?.getBoundingClientRect();
    if (current?.pointerId !== pointerId || plan === undefined) return;

    const right = clientX - current.startX;
    const down = clientY - current.startY;
    if (current.to === undefined && Math.hypot(right, down) < DRAG_PX_MIN) return;

    current.to = shift(current.from, { x: right / plan.width, y: down / plan.height });
    onMove(current.to);
  };

  const finish = () => {
    const to = drag.current?.to;
    drag.current = undefined;
    if (to !== undefined) onDrop(to);
  };

  return {
    onPointerDown: ({ button, pointerId, clientX, clientY, currentTarget }: PinPointerEvent) => {
      if (button !== 0) return;

      currentTarget.setPointerCapture(pointerId);
      drag.current = { pointerId, startX: clientX, startY: clientY, from: position };
    },
    onPointerMove: follow,
    onPointerUp: (event: PinPointerEvent) => {
      follow(event);
      finish();
    },
    // A drag can also end without a release, for example when the browser takes over the gesture.
    onPointerCancel: finish,
    onLostPointerCapture: finish,
    onKeyDown: (event: KeyboardEvent) => {
      const step = ARROW_KEYS[event.key];
      if (step === undefined) return;

      event.preventDefault();
      onDrop(shift(position, step));
    },
  };
}

/** Moves a position, but keeps it inside the plan. */
function shift(from: PlanPlace, by: PlanPlace): PlanPlace {
  const inside = (share: number) => Math.min(1 - EDGE_MARGIN, Math.max(EDGE_MARGIN, share));
  return { x: inside(from.x + by.x), y: inside(from.y + by.y) };
}
