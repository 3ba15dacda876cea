import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Change } from "#base/change";
import type { DeviceSettings } from "#office/devices/schemas";
import { Root } from "../../support/administrator.ts";
import type { Method } from "../../support/change-requests.ts";
import { PROGRAM } from "../../support/cli-harness.ts";
import { RealOffice } from "../../support/real-office.ts";
import { type BoundProcess, endProcess, spawnBound } from "./bound-process.ts";
import { freePort } from "./machine.ts";

/**
 * Another node of the same mesh, on the host and without hardware. It connects to the virtual Pi.
 */
export class HostNode {
  readonly url: string;
  log = "";
  private process: BoundProcess | undefined;
  private readonly office = new RealOffice();
  private readonly root: Root;
  private readonly folder: string;

  private constructor(
    folder: string,
    ports: { readonly api: number; readonly mesh: number; readonly peer: number },
  ) {
    this.folder = folder;
    this.url = `http://127.0.0.1:${ports.api}`;
    const config = {
      node: { name: "desk", room: "desk" },
      data: join(folder, "data"),
      mesh: {
        listen: `127.0.0.1:${ports.mesh}`,
        peers: [`127.0.0.1:${ports.peer}`],
        discovery: "off",
      },
      api: { listen: `127.0.0.1:${ports.api}` },
      neighbours: { read: false },
    };
    writeFileSync(join(folder, "watercooler.yaml"), JSON.stringify(config));
    this.office.admit(config.data, ["desk", "desk"]);
    this.root = new Root(config.data);
  }

  /** `peer` is the virtual Pi's port for other Pis, and `mesh` is this node's own. */
  static async start(peer: number, work: string, mesh?: number): Promise<HostNode> {
    const folder = mkdtempSync(join(work, "desk-"));
    const ports = { api: await freePort(), mesh: mesh ?? (await freePort()), peer };
    const node = new HostNode(folder, ports);
    const command = [process.execPath, PROGRAM, "up", "--config", join(folder, "watercooler.yaml")];
    node.process = spawnBound(command);
    node.process.stdout.resume();
    node.process.stderr.on("data", (chunk) => {
      node.log += chunk;
    });
    return node;
  }

  get pid(): number | undefined {
    return this.process?.pid;
  }

  /** Sends changes to this node as root. */
  change(changes: readonly Change[]): Promise<void> {
    return this.root.change(this.url, changes);
  }

  /** Sends a request to this node as root. Throws if it is refused. */
  send<T>(method: Method, path: string, body?: unknown): Promise<T> {
    return this.root.send<T>(this.url, method, path, body);
  }

  /** Starts a scan, and returns the devices that have been discovered so far. */
  async discover<T>(): Promise<T[]> {
    await this.root.fetch(`${this.url}/v1/discovered-devices/scan`, { method: "POST" });
    const reply = await this.root.fetch(`${this.url}/v1/discovered-devices`);
    return (await reply.json()) as T[];
  }

  /** The settings of a device, as root gets them from this node. */
  async settingsOf(id: string): Promise<DeviceSettings> {
    const reply = await this.root.fetch(`${this.url}/v1/device-settings`);
    const all = (await reply.json()) as Record<string, DeviceSettings>;
    return all[id] ?? assert.fail(`no device ${id}`);
  }

  /** The files that make another machine a member with this name and room, by file name. */
  membership(names: readonly string[]): Readonly<Record<string, string>> {
    const made = join(this.folder, "pi");
    this.office.admit(made, names);
    const files = ["identity.pem", "membership.json"];
    return Object.fromEntries(files.map((file) => [file, readFileSync(join(made, file), "utf8")]));
  }

  async stop(): Promise<void> {
    await endProcess(this.process);
    await this.office.remove();
  }
}
