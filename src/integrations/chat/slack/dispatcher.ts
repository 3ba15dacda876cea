import type { Socket } from "node:net";
import { Agent, buildConnector } from "undici";
import { systemAuthorities } from "../../../base/network/authorities.ts";
import { tunnelTo } from "../../../base/network/proxy.ts";

const HTTPS_PORT = 443;

/**
 * Connects undici with the system's authorities, and through `https_proxy`. `onSocket` gets each
 * new connection.
 */
export function createDispatcher(onSocket: (socket: Socket) => void = () => {}): Agent {
  return new Agent({
    connect: (options, done) => {
      open(options).then(
        (socket) => {
          onSocket(socket);
          done(null, socket);
        },
        (error: Error) => done(error, null),
      );
    },
  });
}

async function open(options: buildConnector.Options): Promise<Socket> {
  const { protocol, hostname, port } = options;
  const isSecure = protocol === "https:";
  const httpSocket = isSecure ? await tunnelTo(hostname, Number(port || HTTPS_PORT)) : undefined;

  const connect = buildConnector(isSecure ? { secureContext: systemAuthorities() } : {});
  return new Promise((resolve, reject) => {
    connect({ ...options, ...(httpSocket && { httpSocket }) }, (error, socket) =>
      socket ? resolve(socket) : reject(error),
    );
  });
}
