// Keeps the rows of a table in place while somebody points at it, or works in it with the keyboard.
// Otherwise a live update could move another row under the pointer just before a click.

import { useRef, useState } from "preact/hooks";

/**
 * While the pointer is "inside", even deleted rows stay in place. Once the user has "clicked" a
 * button, deleted rows disappear immediately, because the user has probably deleted them.
 */
type Pointer = "outside" | "inside" | "clicked";

interface Rows<Row> {
  /** All rows, including those that the filters hide. */
  readonly all: readonly Row[];
  /** The rows to show, in their order. */
  readonly wanted: readonly Row[];
  /** The user's filters and sort order. When these change, the rows are rearranged immediately. */
  readonly choice: string;
  keyOf(row: Row): string;
}

/** Returns the rows to show, and the event handlers for the element that contains them. */
export function useSteadyRows<Row>({ all, wanted, choice, keyOf }: Rows<Row>) {
  const [pointer, setPointer] = useState<Pointer>("outside");
  const [usesKeyboard, setUsesKeyboard] = useState(false);
  const last = useRef({ choice, rows: wanted });

  let rows = wanted;
  const isInUse = pointer !== "outside" || usesKeyboard;
  if (isInUse && last.current.choice === choice) {
    // Keep the previous order with each row's latest data, and add new rows at the end.
    const current = new Map(all.map((row) => [keyOf(row), row]));
    const kept = last.current.rows.flatMap((row) => {
      const latest = current.get(keyOf(row)) ?? (pointer === "inside" ? row : undefined);
      return latest === undefined ? [] : [latest];
    });
    const keys = new Set(kept.map(keyOf));
    rows = [...kept, ...wanted.filter((row) => !keys.has(keyOf(row)))];
  }
  last.current = { choice, rows };

  const handlers = {
    // Wait for the pointer to move, rather than to enter. It also enters when a dialog above the
    // table closes, and a row that was deleted in that dialog must not stay.
    onPointerMove: ({ pointerType }: PointerEvent) => {
      if (pointerType !== "touch" && pointer === "outside") setPointer("inside");
    },
    onPointerLeave: () => setPointer("outside"),
    onPointerDown: ({ target }: PointerEvent) => {
      const button = target instanceof Element ? target.closest("button") : null;
      if (pointer === "inside" && button && !button.closest("thead")) setPointer("clicked");
    },
    onKeyUp: () => setUsesKeyboard(true),
    onFocusOut: () => setUsesKeyboard(false),
  };
  return { rows, handlers };
}
