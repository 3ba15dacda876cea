// A Pi reads a driver from the disk at its first use. Virtual time does not wait for the disk, so
// a test would depend on the speed of the machine. Importing this file loads all drivers at once.
import { readdirSync } from "node:fs";

const FOLDER = new URL("../../firmware-bridge/src/", import.meta.url);
/** Stand-ins replace these in an office in memory. */
const REAL_HARDWARE = /^buses\/|bluez/;

const files = readdirSync(FOLDER, { recursive: true, encoding: "utf8" }).filter(
  (file) => file.endsWith(".js") && !REAL_HARDWARE.test(file),
);

await Promise.all(files.map((file) => import(new URL(file, FOLDER).href)));
