import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { createReadStream, existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer, get, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import type { TestContext } from "node:test";
import { type Container, FILES, prepareNetwork, TEST_ADDRESS } from "./container.ts";

export const REPOSITORY = "https://git.example/watercooler.git";

const { folder, socketPath, relayedHosts } = FILES.internet;
const HOSTS = [...readdirSync(folder), ...relayedHosts];

/**
 * Serves everything that a container can download, under the real host names. The repository and
 * Node.js come from a folder, and the relay fetches the packages of npm and Debian. The containers
 * get no route, so their network stays private.
 */
export class Internet {
  /** The host and path of each request so far. */
  readonly asked: string[] = [];
  /** Requests whose host and path match are refused, or are never answered. */
  fault: { readonly refuses?: RegExp; readonly ignores?: RegExp } = {};

  private readonly tls = createCertificate();

  /** Starts the web servers on the containers' bridge. They end with the test. */
  static async start(context: TestContext): Promise<Internet> {
    prepareNetwork();
    const internet = new Internet();
    const answer = (request: IncomingMessage, response: ServerResponse) =>
      internet.answer(request, response).catch(() => response.destroy());

    const servers = { 80: createServer(answer), 443: createTlsServer(internet.tls, answer) };
    for (const [port, server] of Object.entries(servers)) {
      // On a busy machine, a container can be slow to send its next request.
      server.keepAliveTimeout = 0;
      await once(server.listen(Number(port), TEST_ADDRESS), "listening");
      context.after(() => server.close().closeAllConnections());
    }
    return internet;
  }

  /** Makes a Pi find these servers and trust their certificate. */
  async connect(pi: Container): Promise<void> {
    pi.write("/usr/local/share/ca-certificates/internet.crt", this.tls.cert);
    await pi.shell(`update-ca-certificates
      # Debian's daily updates start at a random time, and would then hold the locks of apt.
      systemctl mask --now apt-daily.timer apt-daily-upgrade.timer
      systemctl stop apt-daily.service apt-daily-upgrade.service
      echo ${TEST_ADDRESS} ${HOSTS.join(" ")} >>/etc/hosts
      mv /etc/apt/sources.list.disabled /etc/apt/sources.list`);
  }

  private async answer({ headers, url = "" }: IncomingMessage, response: ServerResponse) {
    const { host = "" } = headers;
    this.asked.push(host + url);
    if (this.fault.ignores?.test(host + url)) return;
    if (this.fault.refuses?.test(host + url) || !HOSTS.includes(host)) {
      response.writeHead(403).end();
      return;
    }

    const file = join(folder, host, new URL(url, "http://any").pathname);
    if (existsSync(file)) {
      await pipeline(createReadStream(file), response);
      return;
    }

    const request = get({ socketPath, path: url, headers: { host }, agent: false });
    const [reply] = await once(request, "response");
    response.writeHead(reply.statusCode, { "content-length": reply.headers["content-length"] });
    await pipeline(reply, response);
  }
}

function createCertificate(): { key: Buffer; cert: Buffer } {
  const key = join(FILES.work, "internet-key.pem");
  const cert = join(FILES.work, "internet-certificate.pem");
  const names = HOSTS.map((name) => `DNS:${name}`).join();
  const args = [
    ...["req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=Internet"],
    ...["-addext", `subjectAltName=${names}`, "-keyout", key, "-out", cert],
  ];
  execFileSync("openssl", args, { stdio: "pipe" });
  return { key: readFileSync(key), cert: readFileSync(cert) };
}
