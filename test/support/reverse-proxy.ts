// Runs the configurations of docs/proxy.md. Only their addresses and files are replaced.
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { freePorts } from "./node-process.ts";
import { certificateAt } from "./office-certificate.ts";
import { opensslCertificate } from "./openssl-certificate.ts";
import type { RealOffice } from "./real-office.ts";
import { inRepository } from "./repository.ts";
import { until } from "./until.ts";

export const PROXY_NAME = "pi.office.example";
const GUIDE = inRepository("docs/proxy.md");
const TEMPORARY_FOLDERS = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
  .map((kind) => `${kind}_temp_path ${kind};`)
  .join(" ");
/** Without HTTP/3, because `freePorts` holds the UDP port. */
const CADDY_OPTIONS = "{\nadmin off\nauto_https off\nservers {\nprotocols h1 h2\n}\n}";
const APACHE_MODULES = [
  "mpm_event",
  "authz_core",
  "ssl",
  "slotmem_shm",
  "proxy",
  "proxy_http",
  "proxy_balancer",
  "lbmethod_byrequests",
]
  .map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`)
  .join("\n");

/** Each program runs as one process, without root, and only in its own folder. */
const PROGRAMS = {
  nginx: {
    args: ["-p", ".", "-e", "stderr", "-c", "config"],
    whole: (site: string, port: number) =>
      `daemon off; master_process off; pid pid; events {} http { access_log off; ${TEMPORARY_FOLDERS}
      ${site.replace(/listen \d+/, `listen 127.0.0.1:${port}`)} }`,
  },
  caddy: {
    args: ["run", "--adapter", "caddyfile", "--config", "config"],
    whole: (site: string, port: number) =>
      `${CADDY_OPTIONS}\n${site.replace(" {", `:${port} {\nbind 127.0.0.1`)}`,
  },
  apache2: {
    args: ["-X", "-d", ".", "-f", "config"],
    whole: (site: string, port: number) =>
      `${APACHE_MODULES}\nPidFile pid\nErrorLog log\nDefaultRuntimeDir .\nServerName localhost
      Listen 127.0.0.1:${port}\n${site.replace("*:443", `*:${port}`)}`,
  },
  haproxy: {
    args: ["-db", "-n", "100", "-f", "config"],
    whole: (site: string, port: number) => site.replace("bind :443", `bind 127.0.0.1:${port}`),
  },
};
type Program = keyof typeof PROGRAMS;

/** The program for each language of the guide's code blocks. */
const BY_LANGUAGE: Readonly<Record<string, Program>> = {
  nginx: "nginx",
  caddyfile: "caddy",
  apache: "apache2",
  haproxy: "haproxy",
};

/** The reason to skip a test that needs this program, or false. */
export function missing(program: Program): string | false {
  return spawnSync(program, ["-h"]).error !== undefined && `no ${program}: apt install ${program}`;
}

/**
 * Starts the proxy of the section whose heading begins so, until the test ends. Returns its port.
 */
export async function startProxy(
  context: TestContext,
  office: RealOffice,
  heading: string,
): Promise<number> {
  const section = readFileSync(GUIDE, "utf8").split(`\n## ${heading}`)[1] ?? "";
  const [, language = "", documented = ""] = /```(\w+)\n(.*?)```/s.exec(section) ?? [];
  const program = BY_LANGUAGE[language] ?? assert.fail(language);

  const cwd = mkdtempSync(join(office.folder, "proxy-"));
  opensslCertificate(cwd, "office", 1);
  const pair = ["office.crt", "office.key"].map((name) => readFileSync(join(cwd, name)));
  writeFileSync(join(cwd, "office.pem"), Buffer.concat(pair));

  const [{ api = "" } = {}] = office.nodes;
  writeFileSync(join(cwd, "watercooler.crt"), String(await certificateAt(api)));

  const [port = 0] = await freePorts(1);
  const [first = "", second = ""] = office.nodes.map(({ api = "" }) => new URL(api).host);
  const site = documented
    .replace("192.168.1.11:8080", first)
    .replace("192.168.1.12:8080", second)
    .replace("office.example.com", PROXY_NAME)
    .replaceAll("/etc/ssl", cwd);
  assert.doesNotMatch(site, /192\.168/);
  writeFileSync(join(cwd, "config"), PROGRAMS[program].whole(site, port));

  const env = { PATH: process.env.PATH, HOME: cwd };
  const child = spawn(program, PROGRAMS[program].args, { cwd, env });
  context.after(() => child.kill("SIGKILL"));
  const log: string[] = [];
  child.stderr.on("data", (chunk) => log.push(String(chunk)));

  await until(`${program} listens`, () => {
    assert.equal(child.exitCode, null, log.join(""));
    const socket = connect(port, "127.0.0.1");
    return once(socket, "connect")
      .then(
        () => true,
        () => false,
      )
      .finally(() => socket.destroy());
  });
  return port;
}
