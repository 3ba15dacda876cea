// Tracks which rooms are visible on the screen, so that the live connection can tell the Pi which
// rooms need the newest readings.

import type { RefObject } from "preact";
import { useEffect, useRef } from "preact/hooks";

/** Cards this close to the screen count as visible, so that they're up to date when scrolled to. */
const MARGIN = "200px";

/** The room of each card, row or tile on the page. */
const cards = new Map<Element, string>();
/** The elements in `cards` that are on the screen. */
const visible = new Set<Element>();
let observer: IntersectionObserver | undefined;
let listener = () => {};
let needsEveryRoom = false;

/**
 * Returns the keys of the visible rooms. Returns undefined if all rooms are needed, which includes
 * views without cards, such as the floor plan.
 */
export function shownRooms(): readonly string[] | undefined {
  if (needsEveryRoom || cards.size === 0) return undefined;
  return [...visible].flatMap((card) => cards.get(card) ?? []);
}

/** Sets the function to call when `shownRooms` may have changed. */
export function onShownRooms(callback: () => void): void {
  listener = callback;
}

/** Declares which rooms a view needs live readings for. Sorting by a reading needs all of them. */
export function useLiveRooms(needed: "all" | "shown"): void {
  useEffect(() => {
    needsEveryRoom = needed === "all";
    listener();
    return () => {
      needsEveryRoom = false;
    };
  }, [needed]);
}

/** Returns a `ref` for a room's card, row or tile, and tracks whether that element is visible. */
export function useShownRoom<E extends Element = HTMLLIElement>(room: string): RefObject<E | null> {
  const reference = useRef<E>(null);
  useEffect(() => {
    const card = reference.current;
    if (card === null) return;

    observer ??= new IntersectionObserver(noteVisible, { rootMargin: MARGIN });
    cards.set(card, room);
    observer.observe(card);
    return () => {
      observer?.unobserve(card);
      cards.delete(card);
      visible.delete(card);
      listener();
    };
  }, [room]);
  return reference;
}

function noteVisible(entries: readonly IntersectionObserverEntry[]): void {
  for (const { target, isIntersecting } of entries) {
    if (isIntersecting && cards.has(target)) visible.add(target);
    else visible.delete(target);
  }
  listener();
}
