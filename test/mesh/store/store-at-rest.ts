import { silentLog } from "#base/log";
import { openStore } from "#mesh/store/open";

// Opens and closes a store, commits to another one, then only creates garbage in short turns of the
// event loop. Much of it is collected between the turns, while no JavaScript runs.

const TURNS = 150;
const TURN_MS = 20;
const GARBAGE_OBJECTS = 20_000;

const path = process.argv[2] ?? "";

function open(file: string) {
  const opened = openStore(file, silentLog);
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}

open(`${path}.other`).close();
const store = open(path);
for (let commit = 0; commit < 200; commit++) {
  store.commit({ meta: { commit: String(commit) } }, commit % 2 === 0 ? "durable" : "batched");
}

let garbage: object[] = [];
let turns = 0;
const timer = setInterval(() => {
  garbage = Array.from({ length: GARBAGE_OBJECTS }, (_, at) => ({ at }));
  turns += 1;
  if (turns < TURNS) return;
  clearInterval(timer);
  store.close();
  process.exit(garbage.length === GARBAGE_OBJECTS ? 0 : 1);
}, TURN_MS);
