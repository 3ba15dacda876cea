// Plays a laptop with many addresses, which requests a large response twice from each address and
// reads it very slowly. It prints the status line of each response, and runs until it is stopped.

import { connect } from "node:net";

const [url = "", addressCount = ""] = process.argv.slice(2);
const { hostname, port, pathname, search } = new URL(url);
const BYTES_PER_SECOND = 4_096;

function readSlowly(localAddress: string): void {
  const socket = connect({ host: hostname, port: Number(port), localAddress });
  socket.on("error", () => {});
  socket.write(`GET ${pathname}${search} HTTP/1.1\r\nHost: ${hostname}\r\n\r\n`);
  socket.once("readable", () => {
    console.log(String(socket.read("HTTP/1.1 200".length)));
    setInterval(() => socket.read(BYTES_PER_SECOND), 1_000);
  });
}

for (let index = 0; index < 2 * Number(addressCount); index++) {
  readSlowly(`127.0.1.${1 + Math.floor(index / 2)}`);
}
