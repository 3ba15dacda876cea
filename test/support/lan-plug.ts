import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { join } from "node:path";
import { parseMac } from "#base/mac";
import { ServedPlug } from "./fakes/plug-network.ts";
import type { FakePlug } from "./fakes/plugs.ts";
import { type Lan, lanMissing } from "./lan.ts";
import { Device } from "./lan-devices.ts";
import { privateCertificate } from "./openssl-certificate.ts";

const AVAHI = "/usr/sbin/avahi-daemon";

/** The reason why a plug can't be announced on this machine, or false. */
export function lanPlugMissing(): string | false {
  return lanMissing() || (!existsSync(AVAHI) && "needs avahi-daemon");
}

/** A device with its own address on the LAN, which runs programs. Call `stop` at the end. */
export class AnnouncedDevice {
  /** Its programs run there. */
  readonly folder: string;
  private readonly children: ChildProcess[] = [];
  private readonly device: Device;

  constructor(lan: Lan, mac: string, address: string) {
    const digits = mac.replaceAll(":", "");
    this.device = new Device(digits.slice(-6), parseMac(mac) ?? "");
    this.folder = join(lan.folder, digits);
    for (const name of ["run", "services"]) mkdirSync(join(this.folder, name), { recursive: true });
    this.moveTo(address);
  }

  /** The router gives it another address. */
  moveTo(address: string): void {
    this.device.join("br0", [`${address}/24`]);
  }

  /** Announces a service by real avahi. `text` is one field of its text record. */
  announce(host: string, type: string, port: number, text = "version=1"): void {
    const { folder } = this;
    const service = `<type>${type}</type><port>${port}</port><txt-record>${text}</txt-record>`;
    const group = `<name>${host.toLowerCase()}</name><service>${service}</service>`;
    writeFileSync(join(folder, "services/own.service"), `<service-group>${group}</service-group>`);
    const settings = join(folder, "avahi.conf");
    writeFileSync(settings, `[server]\nhost-name=${host}\nenable-dbus=no\n`);
    // "ip netns exec" has its own mount namespace.
    const mounts = `mount --bind ${folder}/run /run && mount --bind ${folder}/services /etc/avahi/services`;
    const avahi = `${AVAHI} -f ${settings} --no-drop-root --no-chroot --no-rlimits`;
    this.run("sh", "-c", `${mounts} && exec ${avahi}`);
  }

  run(...command: readonly string[]) {
    const words = ["netns", "exec", this.device.space, ...command];
    const child = spawn("ip", words, { cwd: this.folder, stdio: ["ignore", "pipe", "ignore"] });
    this.children.push(child);
    return child;
  }

  stop(): void {
    for (const child of this.children) child.kill("SIGKILL");
  }
}

/** Leads a port of a namespace to a socket file. */
const FORWARD = `
const net = require("node:net");
net.createServer((from) => require("node:stream").pipeline(from, net.connect(process.argv[1]), from, () => {}))
  .listen(Number(process.argv[2]), "0.0.0.0", () => console.log("listens"));
`;

/**
 * A fake Shelly with its own address on the LAN, which real avahi announces as its maker
 * describes. It answers from this process, so not while a test waits for `Host.cli`.
 *
 *   const plug = new FakePlug("shelly-plus");
 *   const onLan = await LanPlug.start(office.lan, plug, "10.77.0.60");  // call `stop` at the end
 */
export class LanPlug extends AnnouncedDevice {
  private readonly doors: Server[] = [];
  private readonly served: ServedPlug;

  private constructor(lan: Lan, served: ServedPlug, address: string) {
    super(lan, served.plug.mac, address);
    this.served = served;
  }

  static async start(lan: Lan, plug: FakePlug, address: string): Promise<LanPlug> {
    const served = await ServedPlug.start(plug);
    const onLan = new LanPlug(lan, served, address);
    await onLan.forward(80, Number(served.address.split(":")[1]));
    if (plug.usesHttps) {
      await served.serveHttps(privateCertificate());
      await onLan.forward(443, Number(served.httpsPort));
    }

    const { model, mac } = plug;
    if (model === "shelly1") onLan.announce(`shellyplug-s-${mac.slice(-6)}`, "_http._tcp", 80);
    else onLan.announce(`ShellyPlusPlugS-${mac}`, "_shelly._tcp", 80);
    return onLan;
  }

  override stop(): void {
    super.stop();
    for (const door of this.doors) door.close();
    this.served.stop();
  }

  private async forward(lanPort: number, loopbackPort: number): Promise<void> {
    const door = createServer((from) => {
      const to = connect(loopbackPort, "127.0.0.1");
      for (const socket of [from, to]) socket.on("error", () => from.destroy());
      from.pipe(to).pipe(from);
    });
    const file = join(this.folder, String(lanPort));
    this.doors.push(door.listen(file));
    await once(this.run(process.execPath, "-e", FORWARD, file, String(lanPort)).stdout, "data");
  }
}
