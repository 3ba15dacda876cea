import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROGRAM } from "../../support/cli-harness.ts";
import { RealOffice } from "../../support/real-office.ts";
import { RUNTIME_ENV } from "../../support/service-unit.ts";
import { type Lan, until } from "./discovery-lan.ts";

/** The fields of `GET /v1/mesh` that the tests use. */
export interface MeshDocument {
  readonly self: string;
  readonly active: readonly string[];
  readonly connections: readonly { readonly id: string; readonly address: string }[];
}

/** The daemons of one test. They are members of one office. */
export class Daemons {
  readonly office = new RealOffice();
  private readonly folder = this.office.folder;
  private readonly lan: Lan;

  constructor(lan: Lan) {
    this.lan = lan;
  }

  /** Starts a daemon on a host of the LAN. `mesh` is that section of its configuration. */
  start(at: number, mesh: object = {}): Daemon {
    const path = join(this.folder, `${at}.yaml`);
    const config = {
      node: { name: `pi-${at}`, room: `room-${at}` },
      data: join(this.folder, `data-${at}`),
      mesh,
      neighbours: { read: false },
    };
    writeFileSync(path, JSON.stringify(config));
    this.office.admit(config.data);
    return new Daemon(this.lan.space(at), path);
  }

  /** Call this after the LAN was removed, which ends the daemons. */
  remove(): Promise<void> {
    return this.office.remove();
  }
}

/** A node with its own process and network namespace. */
export class Daemon {
  log = "";
  private readonly child: ChildProcess;
  private readonly space: string;

  constructor(space: string, configPath: string) {
    this.space = space;
    const words = [process.execPath, PROGRAM, "up", "--config", configPath];
    const stdio: ["ignore", "ignore", "pipe"] = ["ignore", "ignore", "pipe"];
    const env = { ...process.env, ...RUNTIME_ENV };
    this.child = spawn("ip", ["netns", "exec", space, ...words], { stdio, env });
    this.child.stderr?.on("data", (chunk) => {
      this.log += chunk;
    });
  }

  /** Requests a document of its API. Undefined if there is no answer. */
  get<T>(path: string): T | undefined {
    const text = this.text(path);
    return text === "" ? undefined : (JSON.parse(text) as T);
  }

  text(path: string): string {
    const words = ["curl", "-s", "-m", "3", `http://127.0.0.1:8080${path}`];
    return spawnSync("ip", ["netns", "exec", this.space, ...words], { encoding: "utf8" }).stdout;
  }

  mesh(): MeshDocument | undefined {
    return this.get<MeshDocument>("/v1/mesh");
  }

  /** Waits until it runs and returns its id. */
  async id(): Promise<string> {
    return until(() => {
      if (this.child.exitCode !== null) throw new Error(`the daemon ended: ${this.log}`);
      return this.mesh()?.self;
    }, "an answer of the daemon");
  }

  async stop(): Promise<void> {
    if (this.child.exitCode !== null) return;
    const gone = once(this.child, "exit");
    this.child.kill("SIGTERM");
    await gone;
  }
}
