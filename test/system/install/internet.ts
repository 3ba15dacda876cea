import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createReadStream, existsSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { GATEWAY } from "../hardware/machine.ts";
import type { InstalledPi } from "./installed-pi.ts";

export const REPOSITORY = "https://git.example/watercooler.git";
const OWN_HOSTS = ["git.example", "nodejs.org"];

const run = (file: string, args: readonly string[]) =>
  execFileSync(file, args, { encoding: "utf8", stdio: "pipe" });

/**
 * All that a virtual Pi can download, under the real names and with HTTPS. The repository and
 * Node.js come from a folder. This machine fetches the packages of npm and Debian.
 */
export class Internet {
  /** The host and path of each request so far. */
  readonly asked: string[] = [];
  private readonly registry = new URL(run("npm", ["config", "get", "registry"]).trim()).host;
  private readonly mirrors = new Set<string>();
  private readonly certificate: string;
  private readonly servers: { readonly 80: Server; readonly 443: Server };

  private constructor(private readonly folder: string) {
    const key = join(folder, "key.pem");
    const cert = join(folder, "certificate.pem");
    const names = [...OWN_HOSTS, this.registry].map((name) => `DNS:${name}`).join();
    run("openssl", [
      ...["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=Internet"],
      ...["-addext", `subjectAltName=${names}`, "-keyout", key, "-out", cert],
    ]);
    this.certificate = readFileSync(cert, "utf8");
    const answer = (request: IncomingMessage, response: ServerResponse) =>
      this.answer(request, response).catch(() => response.destroy());
    const tls = { key: readFileSync(key), cert: this.certificate };
    this.servers = { 80: createServer(answer), 443: createTlsServer(tls, answer) };
  }

  static async start(folder: string): Promise<Internet> {
    const internet = new Internet(folder);
    for (const server of Object.values(internet.servers)) {
      // An emulated Pi is slow to send its next request.
      server.keepAliveTimeout = 0;
      await once(server.listen(0, "127.0.0.1"), "listening");
    }
    return internet;
  }

  /** For `MachineFiles.gateway`. */
  get ports(): Readonly<Record<string, number>> {
    const portOf = (server: Server) => (server.address() as AddressInfo).port;
    return { 80: portOf(this.servers[80]), 443: portOf(this.servers[443]) };
  }

  /** Makes a Pi find these servers and trust their certificate. */
  async connect(pi: InstalledPi): Promise<void> {
    const sources = await pi.shell("cat /etc/apt/sources.list");
    for (const [, host = ""] of sources.matchAll(/http:\/\/([^/]+)/g)) this.mirrors.add(host);
    const names = [...OWN_HOSTS, this.registry, ...this.mirrors].join(" ");
    await pi.write("/tmp/certificate", this.certificate);
    await pi.shell(`echo ${GATEWAY} ${names} >>/etc/hosts
      cat /tmp/certificate >>/etc/ssl/certs/ca-certificates.crt`);
  }

  stop(): void {
    for (const server of Object.values(this.servers)) server.close().closeAllConnections();
  }

  private async answer({ headers, url = "" }: IncomingMessage, response: ServerResponse) {
    const { host = "", accept = "*/*" } = headers;
    this.asked.push(host + url);
    const file = join(this.folder, host, new URL(url, "http://any").pathname);
    if (OWN_HOSTS.includes(host) && existsSync(file)) {
      await pipeline(createReadStream(file), response);
    } else if (host === this.registry || this.mirrors.has(host)) {
      const scheme = host === this.registry ? "https" : "http";
      const fetched = await fetch(`${scheme}://${host}${url}`, { headers: { accept } });
      const body = Buffer.from(await fetched.arrayBuffer());
      response.statusCode = fetched.status;
      response.setHeader("content-type", fetched.headers.get("content-type") ?? "").end(body);
    } else response.writeHead(404).end();
  }
}
