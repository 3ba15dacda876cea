// Bundles "watercooler up" as one script, dist/app/up.js, which bin/up.js runs. As separate modules,
// a node takes twice as long to start. The other commands load few modules, and are faster that way.
import { mkdirSync, writeFileSync } from "node:fs";
import { build } from "esbuild";
import { bundleOptions } from "./options.mjs";

/**
 * Large packages that few Pis use. Each group is a file in dist/app/packages, which is loaded by the
 * first import of one of its packages. Everything in up.js takes memory on every Pi.
 */
const ON_DEMAND = {
  dbus: ["@homebridge/dbus-native"],
  esphome: ["esphome-client"],
  libp2p: [
    "@libp2p/crypto/keys",
    "@libp2p/logger",
    "@libp2p/mdns",
    "@libp2p/peer-id",
    "@multiformats/multiaddr",
  ],
  mcp: ["@modelcontextprotocol/server"],
  mqtt: ["mqtt"],
  slack: ["@slack/socket-mode", "@slack/web-api", "undici"],
  tar: ["tar"],
};

const IMPORT_META = 'const importMetaUrl=require("node:url").pathToFileURL(__filename).href;';

const options = {
  ...bundleOptions,
  splitting: false,
  format: "cjs",
  // Makes each import() a require(), so that the loader of ES modules never starts.
  supported: { "dynamic-import": false },
  define: { "import.meta.url": "importMetaUrl" },
  banner: { js: `"use strict";${IMPORT_META}` },
  // Node.js prints the whole line of an uncaught error.
  lineLimit: 200,
};

const groupOf = (name) => Object.keys(ON_DEMAND).find((group) => ON_DEMAND[group].includes(name));

const onDemand = {
  name: "on demand",
  setup(bundler) {
    bundler.onResolve({ filter: /^[^.]/ }, ({ path }) =>
      groupOf(path) === undefined ? undefined : { path, namespace: "on-demand" },
    );
    bundler.onResolve({ filter: /./, namespace: "on-demand" }, () => ({ external: true }));
    bundler.onLoad({ filter: /./, namespace: "on-demand" }, ({ path }) => ({
      contents: `module.exports = require("./packages/${groupOf(path)}.cjs")["${path}"];`,
    }));
  },
};

const withoutOtherCommands = {
  name: "without other commands",
  setup(bundler) {
    bundler.onResolve({ filter: /^\.\/commands\// }, ({ path, importer }) =>
      importer.endsWith("command-list.ts") && !path.endsWith("/up.ts")
        ? { external: true }
        : undefined,
    );
  },
};

function bundleGroup([group, names]) {
  const contents = names.map((name) => `export * as "${name}" from "${name}";`).join("\n");
  const outfile = `dist/app/packages/${group}.cjs`;
  return build({ ...options, stdin: { contents, resolveDir: "." }, outfile });
}

/** The bundler leaves other characters in regular expressions. One would double the text's memory. */
const ascii = (text) =>
  text.replace(/[\u0080-\uffff]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, 0)}`);

export async function bundleUp() {
  const { outputFiles } = await build({
    ...options,
    entryPoints: ["src/main.ts"],
    outfile: "dist/app/up.js",
    banner: { js: `(function(module,require,__filename){${options.banner.js}` },
    footer: { js: "})" },
    plugins: [onDemand, withoutOtherCommands],
    write: false,
  });
  mkdirSync("dist/app", { recursive: true });
  for (const { path, text } of outputFiles) writeFileSync(path, ascii(text));
  for (const group of Object.entries(ON_DEMAND)) await bundleGroup(group);
}
