// The basic types behind our CRDTs (conflict-free replicated data types). A CRDT is a value whose
// copies can be changed independently and always merged without conflicts. README.md in this folder
// lists the CRDTs that we use.

/**
 * A type with a merge function, known as a join semilattice (Shapiro, Preguiça, Baquero and
 * Zawirski, SSS 2011). `Math.max` and set union are familiar examples of such a function.
 *
 * `join` is associative, commutative and idempotent, and `empty` is its identity element. Two
 * replicas that have received the same states are therefore equal, no matter in what order or how
 * often the states arrived. Every state is also a valid delta (Almeida, Shoker and Baquero, JPDC
 * 2018). Values are immutable.
 */
export interface Lattice<T> {
  readonly empty: T;
  /** Merges two values. The result is their least upper bound. */
  join(left: T, right: T): T;
  equals(left: T, right: T): boolean;
}

/** Compares strings by UTF-16 code units, so that the result doesn't depend on the locale. */
export function compareTexts(left: string, right: string): number {
  if (left < right) return -1;
  return left > right ? 1 : 0;
}
