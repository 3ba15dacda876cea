// Serves the manual in "npm run dev". Reload a page to see changes to docs/ or to its styles.
import { extname } from "node:path";
import type { Plugin } from "vite";
import { type ManualFiles, renderManual } from "./build.ts";

/** Browsers need these types, and recognise other images by their content. */
const TYPES: Record<string, string> = {
  ".html": "text/html",
  ".css": "text/css",
  ".js": "text/javascript",
  ".svg": "image/svg+xml",
};

/** A plugin for Vite's development server. */
export const liveManual: Plugin = {
  name: "live-manual",
  configureServer({ middlewares }) {
    let files: Promise<ManualFiles> | undefined;
    middlewares.use((request, response, next) => {
      const [path = ""] = (request.url ?? "").split("?");
      const address = path.replace(/^\/manual\/?$/, "/manual/index.html");
      if (!/^(\/assets)?\/manual\//.test(address)) return next();

      if (files === undefined || address.endsWith(".html")) files = renderManual();
      files.then((all) => {
        response.statusCode = all.has(address) ? 200 : 404;
        response.setHeader("Content-Type", TYPES[extname(address)] ?? "application/octet-stream");
        response.end(all.get(address));
      }, next);
    });
  },
};
