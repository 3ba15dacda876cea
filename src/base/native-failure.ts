// Recognises a native package, such as SQLite, that can't be loaded by the running Node.js.

export const REBUILD_SQLITE =
  "SQLite was built for another version of Node.js, or hasn't been built yet. In a clone of the " +
  'repository, run "npm run build". Otherwise, install Watercooler again.';

/** Whether an error means that a package has no binary for this version of Node.js. */
export function isNotBuilt(error: unknown): boolean {
  const { code, message = "" }: { code?: string; message?: string } = Object(error);
  return code === "ERR_DLOPEN_FAILED" || /bindings|NODE_MODULE_VERSION/.test(message);
}
