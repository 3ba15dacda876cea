// Random numbers that can be reproduced from a seed, and helpers for making random choices.

/** A source of random numbers. Tests and the simulator pass in a seeded one. */
export interface Random {
  /** Returns a number in [0, 1). */
  next(): number;
}

/**
 * A small seeded generator (sfc32) that gives the same results on all machines. Use it for choosing
 * peers and for jitter, but never for keys.
 */
export class SeededRandom implements Random {
  private a: number;
  private b: number;
  private c: number;
  private counter = 1;

  constructor(seed: number) {
    this.a = seed >>> 0;
    this.b = Math.floor(seed / 2 ** 32) >>> 0;
    this.c = 0x9e3779b9;
    for (let round = 0; round < 15; round++) this.next();
  }

  next(): number {
    const sum = (((this.a + this.b) | 0) + this.counter) | 0;
    this.counter = (this.counter + 1) | 0;
    this.a = this.b ^ (this.b >>> 9);
    this.b = (this.c + (this.c << 3)) | 0;
    this.c = (((this.c << 21) | (this.c >>> 11)) + sum) | 0;
    return (sum >>> 0) / 2 ** 32;
  }

  /** Creates a separate generator, so that two consumers don't affect each other's numbers. */
  fork(): SeededRandom {
    // Two draws make a seed of about 52 bits, because one draw only has 32.
    return new SeededRandom(Math.floor(this.next() * 2 ** 32) + this.next() * 2 ** 32 * 2 ** 20);
  }
}

/** Returns a whole number in [0, below). */
export function randomInt(random: Random, below: number): number {
  return Math.floor(random.next() * below);
}

export function pick<T>(random: Random, items: readonly T[]): T | undefined {
  return items[randomInt(random, items.length)];
}

/** Returns up to `count` items in random order, using a partial Fisher-Yates shuffle. */
export function sample<T>(random: Random, items: readonly T[], count: number): T[] {
  const pool = [...items];
  const size = Math.min(count, pool.length);
  for (let index = 0; index < size; index++) {
    const from = index + randomInt(random, pool.length - index);
    [pool[index], pool[from]] = [pool[from] as T, pool[index] as T];
  }
  return pool.slice(0, size);
}

/** Varies `span` by a fraction of up to ±`share`, so that nodes don't all act at the same time. */
export function jittered(random: Random, span: number, share: number): number {
  return span * (1 + share * (2 * random.next() - 1));
}
