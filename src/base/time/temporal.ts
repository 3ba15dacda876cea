// The server's bundle resolves `#temporal` to this file. The official builds of Node.js have
// Temporal, so they never load the polyfill. Some others, such as conda-forge's, lack it.
//
// Everywhere else, `#temporal` means the polyfill, which also uses the built-in Temporal if there is
// one. Tests can't use this file, because `node:test` would add the tests of all files that wait
// for its top-level `await` to the suite that imported it first.

export const { Temporal } =
  "Temporal" in globalThis
    ? (globalThis as unknown as typeof import("temporal-polyfill"))
    : await import("temporal-polyfill");
