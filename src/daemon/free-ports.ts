// Finds free ports for a node that runs without a configuration file, so that several nodes can
// share one computer.

import { addressOf, splitListen } from "#base/id";
import type { Log } from "#base/log";
import { listenError } from "#base/network/listen";
import { saveChosenPorts } from "#config/chosen-ports";
import type { Config } from "#config/config";

const PORTS_TRIED_MAX = 100;

/**
 * Returns the configuration with the next free API and mesh ports, and saves both ports for the
 * next start. The caller must hold the data folder's lock.
 */
export async function withFreePorts(config: Config, log: Log): Promise<Config> {
  const api = await findFreeAddress(config.api.listen, log);
  const mesh = await findFreeAddress(config.mesh.listen, log);
  saveChosenPorts(config.dataDir, { api: splitListen(api).port, mesh: splitListen(mesh).port });

  return { ...config, api: { ...config.api, listen: api }, mesh: { ...config.mesh, listen: mesh } };
}

/**
 * Returns the first free address from `listen` upwards. If it finds none, it returns `listen`
 * itself, so that the server reports the error when it tries to listen.
 */
async function findFreeAddress(listen: string, log: Log): Promise<string> {
  const { host, port: wanted } = splitListen(listen);
  for (let port = wanted; port < wanted + PORTS_TRIED_MAX; port++) {
    if (await isTaken(port)) continue;

    if (port !== wanted)
      log.write("info", `Port ${wanted} is in use, so Watercooler is using port ${port} instead.`);
    return addressOf(host, port);
  }

  return listen;
}

async function isTaken(port: number): Promise<boolean> {
  // macOS lets a program listen on all addresses while another has the same port on localhost.
  for (const host of ["::", "0.0.0.0", "127.0.0.1", "::1"]) {
    const error = await listenError(addressOf(host, port), "the port");
    if (Object(error?.cause).code === "EADDRINUSE") return true;
  }

  return false;
}
