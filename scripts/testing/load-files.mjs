// node load-files.mjs FILE...: runs several test files in this process.
import { pathToFileURL } from "node:url";

// With static imports, Node.js reads all modules before it runs the first one. Importing the files
// one by one would slow down the tests that have already started.
const imports = process.argv.slice(2).map((file) => `import "${pathToFileURL(file)}";`);
await import(`data:text/javascript,${encodeURIComponent(imports.join("\n"))}`);
