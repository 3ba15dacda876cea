// Keeps dead sensors from using up Node's worker threads. A call that hangs in the kernel can't be
// cancelled, so we limit how many such calls can run at once.

/**
 * The limit for all buses and sensor files together. By default, Node has four threads for file
 * access and name lookups. One must stay free, or dead sensors would stall the whole process.
 */
export const BLOCKING_COUNT_MAX = 3;

/** Limits the number of operations that run at once. The others wait in order. */
export class BlockingBudget {
  private running = 0;
  private readonly waiting: (() => void)[] = [];
  private readonly countMax: number;

  constructor(countMax: number = BLOCKING_COUNT_MAX) {
    this.countMax = countMax;
  }

  /** The number of running operations. */
  get busy(): number {
    return this.running;
  }

  async run<T>(operation: () => Promise<T>): Promise<T> {
    if (this.running < this.countMax) this.running++;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));

    try {
      return await operation();
    } finally {
      // Hand the slot directly to the next operation, so that a new one can't jump the queue.
      const next = this.waiting.shift();
      if (next === undefined) this.running--;
      else next();
    }
  }
}
