#!/usr/bin/env node
// @ts-check
// Old syntax, because old versions of Node.js must be able to read this file.
if (parseInt(process.versions.node, 10) < 26) {
  console.error(
    "watercooler: Node.js " + process.versions.node + " is too old. Install version 26 or newer."
  );
  process.exit(1);
}

var fs = require("fs");
if (!fs.existsSync(__dirname + "/../dist/app/main.js")) {
  console.error('watercooler: The program is not built yet. Run "npm run build" first.');
  process.exit(1);
}

// The cache is code, so root never takes it from the folder of the service's user. Only a clone has
// dist/cache, and a user who can write there can change the program too.
var isRoot = process.geteuid && process.geteuid() === 0;
var state = isRoot ? "" : (process.env.STATE_DIRECTORY || "").split(":")[0];
var folder = state || __dirname + "/../dist/cache";
if (process.argv[2] === "up" && fs.existsSync(folder)) {
  require("module").enableCompileCache(folder + "/compile-cache");
}

// A program that ends without setting its exit code has waited for something that never came.
process.exitCode = 1;

// With the path in a variable, the compiler checks this call against the source, and doesn't look
// for the bundle.
var bundle = "../dist/app/main.js";
/** @type {Promise<typeof import("../src/main.ts")>} */
var loading = import(bundle);
loading.then((program) => program.main());
