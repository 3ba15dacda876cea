import { register } from "node:module";

/** A module, and the JavaScript to load in its place. */
export interface ReplacedModule {
  readonly url: string;
  readonly source: string;
}

/** Serves the changed source instead of the file. It runs in Node's loader thread. */
const HOOKS = `
  let planted;
  export function initialize(data) { planted = data; }
  export async function load(url, context, next) {
    if (url !== planted.url) return next(url, context);
    return { format: "module", shortCircuit: true, source: planted.source };
  }
`;

/** Replaces a module in this thread. Call it before anything imports that module. */
export function replaceModule({ url, source }: ReplacedModule): void {
  register(`data:text/javascript,${encodeURIComponent(HOOKS)}`, { data: { url, source } });
}
