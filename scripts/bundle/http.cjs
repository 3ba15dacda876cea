// @ts-check
// Stands in for "node:http" in the bundle. Importing that module reads all of its exports, and one
// of them loads Node.js's own copy of undici. That would cost every command and every node about
// 75 ms and 14 MB. Here, an export is only read when it is used.
module.exports = process.getBuiltinModule("node:http");
