import { Worker } from "node:worker_threads";

/**
 * Starts a worker thread from a TypeScript file. On Node.js 20, `--import tsx` doesn't apply to
 * worker threads, so the thread registers tsx itself.
 */
export function startWorker(file: URL, workerData?: unknown): Worker {
  const code = `import(${JSON.stringify(import.meta.resolve("tsx/esm/api"))})
    .then((tsx) => tsx.register())
    .then(() => import(${JSON.stringify(file.href)}))`;

  return new Worker(code, { eval: true, execArgv: [], workerData });
}
