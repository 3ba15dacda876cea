#!/usr/bin/env node
// Old syntax, because old versions of Node.js must be able to read this file.
var version = process.versions.node.split(".").map(Number);
if (version[0] < 20 || (version[0] === 20 && version[1] < 19)) {
  console.error("watercooler: Node.js " + process.versions.node + " is too old: install 20.19 or newer");
  process.exit(1);
}
if (!require("fs").existsSync(__dirname + "/../dist/app/main.js")) {
  console.error('watercooler: the program is not built yet: run "npm run build"');
  process.exit(1);
}
// A program that ends without setting its exit code has waited for something that never came.
process.exitCode = 1;
if (process.argv[2] === "up") require("./up.js");
else import("../dist/app/main.js").then((program) => program.main(() => {}));
