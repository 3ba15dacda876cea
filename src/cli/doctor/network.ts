import { createSocket } from "node:dgram";
import { access, constants } from "node:fs/promises";
import { createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { connect } from "node:tls";
import * as v from "valibot";
import { createIpNeigh } from "../../../firmware-bridge/src/network/ip-neigh.ts";
import { leaseFilesOf, leasePlaces } from "../../../firmware-bridge/src/network/lease-files.ts";
import { ownLans } from "../../../firmware-bridge/src/network/neighbour-probe.ts";
import { type Address, splitAddress, splitListen } from "../../base/id.ts";
import type { Values } from "../../base/settings/values.ts";
import { messageOf } from "../../base/time/deadline.ts";
import { SECOND_MS } from "../../base/time/time.ts";
import type { Config } from "../../config/config.ts";
import { officeSchema } from "../../config/office-schema.ts";
import {
  type Finding,
  failure,
  fine,
  fromError,
  type LocalNodeState,
  warning,
} from "../../doctor/finding.ts";
import type { RunProgram } from "../../doctor/run-program.ts";
import { otherPeers } from "../../trust/joining/other-peers.ts";

const MDNS_PORT = 5353;
const MDNS_GROUP = "224.0.0.251";
/** Enough for the handshake of a busy Pi Zero. A guess. */
const PEER_MS_MAX = 3 * SECOND_MS;
const NEIGHBOURS = "neighbours";

/** Checks that the node can listen on an address, or already does. */
export async function checkPort(
  key: "mesh.listen" | "api.listen",
  listen: string,
  node: LocalNodeState,
  run: RunProgram,
): Promise<readonly Finding[]> {
  const { host, port } = splitListen(listen);
  if (listen === "") return [fine("ports", `${key} is off`)];
  const code = await tryListen(host, port);
  if (code === undefined) return [fine("ports", `${key} ${listen} is free`)];
  if (code === "EADDRINUSE" && node === "runs") {
    return [fine("ports", `${key} ${listen} is used by the Pi`)];
  }
  const user = code === "EADDRINUSE" ? await portUser(port, run) : "";
  if (code === "EADDRINUSE" && node === "unknown") {
    const fix = `if it is another program, set ${key} to another address`;
    return [warning("ports", `${key} ${listen} is used by this Pi or another program${user}`, fix)];
  }
  const says = `${key} ${listen}: ${PORT_ERRORS[code] ?? code}${user}`;
  const fix = `set ${key} to another address, or stop what "sudo ss -ltnp" shows there`;
  return [failure("ports", says, fix)];
}

/** The program that listens on a port; "" if this user can't see it. */
async function portUser(port: number, run: RunProgram): Promise<string> {
  const output = await run("ss", "-ltnpH", `sport = :${port}`);
  const [, name, pid] = /users:\(\("([^"]+)",pid=(\d+)/.exec(output) ?? [];
  return name === undefined ? "" : `, ${name} (process ${pid})`;
}

const PORT_ERRORS: Readonly<Record<string, string>> = {
  EADDRINUSE: "another program uses it",
  EADDRNOTAVAIL: "this machine does not have that address",
  EACCES: "only root can use ports below 1024",
};

function tryListen(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}

/** Checks that nodes can find each other: there is a network, and mDNS can be used. */
export async function checkMdns(
  mode: "auto" | "libp2p" | "dns-sd" | "off",
): Promise<readonly Finding[]> {
  if (mode === "off") return [fine("mdns", "off: the Pi only connects to mesh.peers")];
  const networks = Object.entries(networkInterfaces())
    .filter(([, addresses = []]) => addresses.some(({ internal }) => !internal))
    .map(([name]) => name);
  if (networks.length === 0) {
    return [warning("mdns", "no network", "connect a cable, or join the Wi-Fi")];
  }
  const code = await tryMulticast();
  if (code === undefined) return [fine("mdns", `works on ${networks.join(", ")}`)];
  const says = `another program does not share UDP port ${MDNS_PORT} (${code})`;
  return [failure("mdns", says, "stop that program, or list the other Pis under mesh.peers")];
}

/** Checks that a Pi answers at each configured address. */
export function checkPeers(mesh: Config["mesh"]): Promise<readonly Finding[]> {
  return Promise.all(
    otherPeers(mesh).map(async (peer) => {
      const answer = await tryPeer(peer);
      if (answer === "a Pi") return fine("peers", `mesh.peers ${peer} answers`);
      if (answer === "nothing") {
        const fix = "check the address, and that the Pi there runs";
        return warning("peers", `can't reach mesh.peers ${peer}`, fix);
      }
      const fix = "use the port in mesh.listen of that Pi, usually 7946";
      return warning("peers", `mesh.peers ${peer} is not the port of a Pi`, fix);
    }),
  );
}

function tryPeer(peer: Address): Promise<"a Pi" | "another program" | "nothing"> {
  return new Promise((resolve) => {
    // Nodes have certificates of their own. This one is not trusted with anything.
    const socket = connect({ ...splitAddress(peer), rejectUnauthorized: false });
    let isOpen = false;
    const end = (answer: "a Pi" | "another program" | "nothing") => {
      clearTimeout(timeout);
      socket.destroy();
      resolve(answer);
    };
    const fail = () => end(isOpen ? "another program" : "nothing");
    const timeout = setTimeout(fail, PEER_MS_MAX);
    socket.once("connect", () => {
      isOpen = true;
    });
    socket.once("secureConnect", () => {
      const key = socket.getPeerX509Certificate()?.publicKey.asymmetricKeyType;
      end(key === "ed25519" ? "a Pi" : "another program");
    });
    socket.once("error", fail);
    socket.once("close", fail);
  });
}

function tryMulticast(): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket({ type: "udp4", reuseAddr: true });
    const end = (code: string | undefined) => {
      socket.close();
      resolve(code);
    };
    socket.once("error", (error: NodeJS.ErrnoException) => end(error.code ?? error.message));
    socket.bind(MDNS_PORT, () => {
      try {
        socket.addMembership(MDNS_GROUP);
        end(undefined);
      } catch (error) {
        // Without a default route the kernel needs an interface. The node names each interface.
        const { code } = error as NodeJS.ErrnoException;
        end(code === "ENODEV" || code === "EADDRNOTAVAIL" ? undefined : code);
      }
    });
  });
}

/** Checks that the node can see the devices in the network, and their names. */
export async function checkNeighbours(
  { neighbours }: Config,
  office: Values = {},
): Promise<readonly Finding[]> {
  const { read, interfaces, leases } = neighbours;
  const { record, probe } = v.parse(officeSchema.entries.neighbours, office.neighbours);
  if (!read || record === "none") return [fine(NEIGHBOURS, "off: other Pis look for devices")];
  return [
    await checkTable(interfaces),
    checkProbing(probe, interfaces),
    ...(await checkLeases(leases)),
  ];
}

async function checkTable(interfaces: readonly string[]): Promise<Finding> {
  const warnings: string[] = [];
  const log = { write: (_: unknown, message: string) => void warnings.push(message) };
  try {
    const table = await createIpNeigh({ interfaces, log })();
    const [message] = warnings;
    if (message !== undefined) return fromError(NEIGHBOURS, "warn", message);
    const count = new Set(table.map(({ mac }) => mac)).size;
    return fine(NEIGHBOURS, `sees ${count === 1 ? "1 device" : `${count} devices`}`);
  } catch (error) {
    return fromError(NEIGHBOURS, "warn", messageOf(error));
  }
}

function checkProbing(probe: "on" | "off", interfaces: readonly string[]): Finding {
  if (probe === "off") {
    const says = "phones that sleep count as absent";
    return warning(NEIGHBOURS, says, "watercooler settings set neighbours.probe true");
  }
  const networks = ownLans(interfaces);
  if (networks.length > 0) {
    return fine(NEIGHBOURS, `probes silent devices in ${networks.join(", ")}`);
  }
  const fix = "connect to a network, or check neighbours.interfaces";
  return warning(NEIGHBOURS, "no network in which to probe silent devices", fix);
}

async function checkLeases(configured: readonly string[]): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const path of await leaseFilesOf(leasePlaces(configured))) {
    try {
      await access(path, constants.R_OK);
      findings.push(fine(NEIGHBOURS, `reads device names from the DHCP leases in ${path}`));
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code !== "EACCES" && configured.includes(path)) {
        const says = `no DHCP leases in ${path}`;
        findings.push(warning(NEIGHBOURS, says, "correct the path in neighbours.leases"));
      }
      if (code !== "EACCES") continue;
      const fix = "let the Pi's user read it, to see the names of devices";
      findings.push(warning(NEIGHBOURS, `no permission on the DHCP leases in ${path}`, fix));
    }
  }
  return findings;
}
