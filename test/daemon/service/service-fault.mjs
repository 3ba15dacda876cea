// Simulates faults in a node. Tests load it with NODE_OPTIONS=--import=..., so the node has no code
// for it. At SIGUSR2, it executes the command in the file $FAULT_FILE. It is plain JavaScript,
// because tsx would add to the memory that those tests measure.
import { readFileSync } from "node:fs";
import { Server } from "node:http";

let isMute = false;
const leaked = [];
const { emit } = Server.prototype;
Object.defineProperty(Server.prototype, "emit", {
  value: function muted(...event) {
    return isMute && event[0] === "request" ? true : Reflect.apply(emit, this, event);
  },
});

process.on("SIGUSR2", () => {
  const [fault, amount] = readFileSync(process.env.FAULT_FILE ?? "", "utf8")
    .trim()
    .split(" ");
  if (fault === "mute") isMute = true;
  if (fault === "speak") isMute = false;
  if (fault === "block") {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, Number(amount));
  }
  if (fault === "leak-buffers") leaked.push(Buffer.alloc(Number(amount) * 2 ** 20, 1));
  while (fault === "fill-heap") leaked.push(Array(100_000).fill(0.5));
});
