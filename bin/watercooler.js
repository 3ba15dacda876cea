#!/usr/bin/env node
// Old syntax, because old versions of Node.js must be able to read this file.
var version = process.versions.node.split(".").map(Number);
if (version[0] < 20 || (version[0] === 20 && version[1] < 19)) {
  console.error(
    "watercooler: Node.js " + process.versions.node + " is too old. Install version 20.19 or newer."
  );
  process.exit(1);
}

var fs = require("fs");
if (!fs.existsSync(__dirname + "/../dist/app/main.js")) {
  console.error('watercooler: The program is not built yet. Run "npm run build" first.');
  process.exit(1);
}

// The SQLite that scripts/setup.mjs links for a newer Node.js would crash this one without a message.
var needsNewerNode = fs.existsSync(__dirname + "/../dist/node_modules/better-sqlite3");
if (needsNewerNode && Number(process.versions.napi) < 10) {
  console.error('watercooler: The program was built with a newer Node.js. Run "npm run build" again.');
  process.exit(1);
}

// The cache is code, so root never takes it from the folder of the service's user. Only a clone has
// dist/cache, and a user who can write there can change the program too.
var isRoot = process.geteuid && process.geteuid() === 0;
var state = isRoot ? "" : (process.env.STATE_DIRECTORY || "").split(":")[0];
var folder = state || __dirname + "/../dist/cache";
var enableCompileCache = require("module").enableCompileCache;
if (process.argv[2] === "up" && enableCompileCache && fs.existsSync(folder)) {
  enableCompileCache(folder + "/compile-cache");
}

// A program that ends without setting its exit code has waited for something that never came.
process.exitCode = 1;
import("../dist/app/main.js").then((program) => program.main());
