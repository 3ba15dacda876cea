import { WebSocketServer } from "ws";

// The lower limit for a node: a server that receives messages and does nothing with them.

const server = new WebSocketServer({ host: "127.0.0.1", port: 0 }, () => {
  process.send?.(server.address());
});
server.on("connection", (socket) => socket.on("message", () => {}));
