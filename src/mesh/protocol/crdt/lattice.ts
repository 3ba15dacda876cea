/**
 * A join semilattice (Shapiro, Preguiça, Baquero, Zawirski: SSS 2011): `join` is associative,
 * commutative and idempotent, and `empty` is its neutral element. So two replicas that received the
 * same states are equal, whatever the order and number of repetitions. Each state is also a valid
 * delta (Almeida, Shoker, Baquero: JPDC 2018).
 *
 * Values are immutable.
 */
export interface Lattice<T> {
  readonly empty: T;
  /** The least upper bound of both values. */
  join(left: T, right: T): T;
  equals(left: T, right: T): boolean;
}

/** A total order. Returns zero only for equal values. */
export type Order<T> = (left: T, right: T) => number;

/** Compares by UTF-16 code units, so that the result does not depend on the language. */
export function compareTexts(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}
