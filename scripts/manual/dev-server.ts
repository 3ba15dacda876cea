// Serves the manual in "npm run dev". Reload a page to see changes to docs/ or to its styles.
import { extname } from "node:path";
import { renderManual } from "./build.ts";

/** Browsers need these types, and recognise other images by their content. */
const TYPES = {
  ".html": "text/html",
  ".css": "text/css",
  ".js": "text/javascript",
  ".svg": "image/svg+xml",
};

/** A plugin for Vite's development server. */
export const liveManual = {
  name: "live-manual",
  configureServer({ middlewares }) {
    let files;
    middlewares.use((request, response, next) => {
      const address = request.url.split("?")[0].replace(/^\/manual\/?$/, "/manual/index.html");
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
