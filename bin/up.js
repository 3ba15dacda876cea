// Runs "watercooler up". V8's compiled code is kept in a file, which saves a third of the next
// start. The node works the same if that file is missing, damaged or can't be written.
const { closeSync, openSync, readFileSync, rmSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");
const { Script } = require("node:vm");

const SCRIPT = join(__dirname, "../dist/app/up.js");
const CHECKSUM_BYTES = 4;

/**
 * The cache is code, so root never takes it from the folder of the service's user. Only a source
 * folder has dist/cache, and whoever can write there can change the program too.
 */
function cachePath() {
  const state = process.geteuid?.() === 0 ? "" : process.env.STATE_DIRECTORY?.split(":")[0];
  return join(state || join(__dirname, "../dist/cache"), "code-cache");
}

/** V8 runs a damaged cache, and that of any source of the same length. So this covers both. */
function checksum(source, code) {
  const { crc32 } = require("node:zlib");
  const parts = [process.version, process.arch, source, code];
  const bytes = Buffer.alloc(CHECKSUM_BYTES);
  bytes.writeUInt32BE(parts.reduce((sum, part) => crc32(part, sum), 0));
  return bytes;
}

function readCache(source) {
  try {
    const file = readFileSync(cachePath());
    const code = file.subarray(CHECKSUM_BYTES);
    return checksum(source, code).equals(file.subarray(0, CHECKSUM_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

/** `source` is the text that runs. The file may have been replaced since. */
function writeCache(source, script) {
  try {
    rmSync(cachePath(), { force: true });
    const file = openSync(cachePath(), "wx", 0o644);
    try {
      const code = script.createCachedData();
      writeFileSync(file, Buffer.concat([checksum(source, code), code]));
    } finally {
      closeSync(file);
    }
  } catch {
    // The next start tries again.
  }
}

/** Returns the program, and a function that writes the cache unless a valid one was used. */
function compile() {
  const bytes = readFileSync(SCRIPT);
  const source = bytes.toString("latin1");
  const cachedData = readCache(bytes);
  const script = new Script(source, { filename: SCRIPT, cachedData });
  const isCached = script.cachedDataRejected === false;
  return [script.runInThisContext(), isCached ? undefined : writeCache.bind(null, source, script)];
}

const [define, saveCode = () => {}] = compile();
const program = { exports: {} };
define(program, require("node:module").createRequire(SCRIPT), SCRIPT);
program.exports.main(saveCode);
