import { accessSync, constants, mkdtempSync, readFileSync } from "node:fs";
import { createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type BoundProcess, endProcess, spawnBound } from "./bound-process.ts";
import type { Order, Outcome } from "./guest/orders.ts";

/** Files that scripts/virtual-pi/test-hardware.ts creates before it starts these tests. */
export interface MachineFiles {
  /** The default is amd64. */
  readonly arch?: keyof typeof GENERIC_MACHINES;
  readonly kernel: string;
  readonly initramfs: string;
  readonly root: string;
  readonly app: string;
  /** A writable disk that survives a restart. Without it, changes are stored in memory. */
  readonly disk?: string;
  /** UDP ports of the host that carry the frames between this eth1 and that of another machine. */
  readonly cable?: { readonly here: number; readonly there: number };
  /** For each port of GATEWAY, the loopback port of the host that it leads to. */
  readonly gateway?: Readonly<Record<string, number>>;
  /** QEMU creates this socket for a Bluetooth chip on the third serial port. */
  readonly chip?: string;
  /** Emulates a Pi's own board instead of a generic machine. Its drive contains all the disks. */
  readonly board?: BoardFiles;
  /** A folder that is always removed after the tests. */
  readonly work: string;
}

export interface BoardFiles {
  /** The command line that starts QEMU 10 or later. */
  readonly qemu: readonly string[];
  readonly deviceTree: string;
  readonly drive: string;
  /** The registers of the chip at address 0x76 of the I2C bus. */
  readonly registers: string;
}

/** Loopback ports of the host that lead to the guest. */
export interface Ports {
  readonly api: number;
  readonly mesh: number;
}

type Accelerator = "kvm" | "tcg";
type OrderBody = Order extends infer One ? (One extends Order ? Omit<One, "id"> : never) : never;

const GENERIC_MACHINES = {
  amd64: {
    qemu: "qemu-system-x86_64",
    machine: "q35",
    // The features of newer processors, such as AVX, are slow to emulate.
    cpu: "Westmere,+rdrand",
    console: "ttyS0",
    secondPort: ["-serial", "chardev:box"],
  },
  // The processor of a Pi 5.
  arm64: {
    qemu: "qemu-system-aarch64",
    machine: "virt",
    cpu: "cortex-a76",
    console: "ttyAMA0",
    secondPort: ["-device", "pci-serial,chardev=box"],
  },
} as const;
/** Without KVM, a boot took about 200 s on a busy host. */
const BOOT_MS_MAX = { kvm: 45_000, tcg: 600_000 } as const;
/** Longer than the agent's own limit. */
const ORDER_MS_MAX = 960_000;
const MEMORY_MB = 768;
/**
 * Kernel options that speed up an emulated guest. If programs were loaded at random addresses, QEMU
 * would have to translate their code again each time that they start.
 */
const EMULATION_OPTIONS = "mitigations=off norandmaps";
const KERNEL_OPTIONS = `quiet ${EMULATION_OPTIONS} panic=-1 net.ifnames=0 systemd.show_status=0`;
/** The only address that a guest can connect to. */
export const GATEWAY = "10.0.2.100";
const CONSOLE_CHARACTERS_MAX = 100_000;

/** A running virtual Pi: QEMU, and the agent inside. */
export class Machine {
  readonly accelerator: Accelerator;
  readonly ports: Ports;
  /** What the guest printed on its serial console. */
  console = "";
  private readonly servers: readonly [agent: Server, box: Server];
  private agent: Socket | undefined;
  private box: Socket | undefined;
  private qemu: BoundProcess | undefined;
  private readonly waiting = new Map<number, (outcome: Outcome) => void>();
  private ready = () => {};
  private orders = 0;
  private readonly files: MachineFiles;

  private constructor(files: MachineFiles, accelerator: Accelerator, ports: Ports) {
    this.files = files;
    this.accelerator = accelerator;
    this.ports = ports;
    this.servers = [
      createServer((socket) => this.listen(socket)),
      createServer((socket) => {
        this.box = socket.on("error", () => socket.destroy()).resume();
      }),
    ];
  }

  /** Boots with KVM if possible, else with emulation. An error contains the end of the console. */
  static async boot(files: MachineFiles): Promise<Machine> {
    const kinds: Accelerator[] = files.arch !== "arm64" && hasKvm() ? ["kvm", "tcg"] : ["tcg"];
    let reason: unknown;
    for (const accelerator of kinds) {
      const ports = { api: await freePort(), mesh: await freePort() };
      const machine = new Machine(files, accelerator, ports);
      try {
        await machine.start();
        return machine;
      } catch (error) {
        reason = error;
        await machine.stop();
      }
    }
    throw reason;
  }

  /** Kills QEMU, which is like a power cut for the guest. */
  async cutPower(): Promise<void> {
    this.qemu?.kill("SIGKILL");
    await this.stop();
  }

  /** Stops QEMU. */
  async stop(): Promise<void> {
    await endProcess(this.qemu);
    for (const answer of this.waiting.values()) answer({ ok: false, text: "the machine is gone" });
    this.waiting.clear();
    for (const socket of [this.agent, this.box]) socket?.destroy();
    for (const server of this.servers) await new Promise((resolve) => server.close(resolve));
  }

  /** Runs a command in the guest as root. Throws if it fails. */
  async order(body: OrderBody): Promise<string> {
    const { ok, text } = await this.attempt(body);
    if (!ok) throw new Error(`${JSON.stringify(body)}: ${text}`);
    return text;
  }

  /** Runs a command in the guest as root, and also returns failures. */
  attempt(body: OrderBody): Promise<Outcome> {
    this.orders += 1;
    const id = this.orders;
    return new Promise((resolve, reject) => {
      const limit = setTimeout(() => {
        this.waiting.delete(id);
        reject(new Error(`The virtual Pi did not answer to ${JSON.stringify(body)}`));
      }, ORDER_MS_MAX);
      this.waiting.set(id, (outcome) => {
        clearTimeout(limit);
        resolve(outcome);
      });
      this.agent?.write(`${JSON.stringify({ id, ...body })}\n`);
    });
  }

  write(path: string, text: string): Promise<string> {
    return this.order({ do: "write", path, text });
  }

  read(path: string): Promise<string> {
    return this.order({ do: "read", path });
  }

  run(...command: readonly string[]): Promise<string> {
    return this.order({ do: "run", command });
  }

  /** Runs a shell script. */
  shell(script: string): Promise<string> {
    return this.run("sh", "-c", script);
  }

  /** Sends a line to the Pi's second serial port, as a microcontroller would. */
  say(line: string): void {
    this.box?.write(`${line}\r\n`);
  }

  private async start(): Promise<void> {
    const folder = mkdtempSync(join(this.files.work, "pi-"));
    const [agent, box] = this.servers;
    const sockets = { agent: join(folder, "agent"), box: join(folder, "box") };
    await new Promise<void>((resolve) => agent.listen(sockets.agent, resolve));
    await new Promise<void>((resolve) => box.listen(sockets.box, resolve));
    const limitMs = BOOT_MS_MAX[this.accelerator];
    await new Promise<void>((resolve, reject) => {
      const fail = (what: string) => reject(new Error(`${what}\n${this.console.slice(-3_000)}`));
      const limit = setTimeout(
        () => fail(`The virtual Pi did not boot within ${limitMs} ms.`),
        limitMs,
      );
      this.ready = () => {
        clearTimeout(limit);
        resolve();
      };
      const { files, ports } = this;
      const command = files.board
        ? boardCommand(files.board, files, ports, sockets.agent)
        : genericCommand(this.accelerator, files, ports, sockets);
      // A low priority, so that measurements on the host are not disturbed.
      const qemu = spawnBound(["nice", "-n", "10", ...command]);
      this.qemu = qemu;
      for (const stream of [qemu.stdout, qemu.stderr]) {
        stream.on("data", (chunk) => {
          this.console = (this.console + chunk).slice(-CONSOLE_CHARACTERS_MAX);
        });
      }
      qemu.once("error", ({ message }) => fail(message));
      qemu.once("exit", (code) => {
        clearTimeout(limit);
        fail(`QEMU ended with ${code}`);
      });
    });
  }

  private listen(socket: Socket): void {
    this.agent = socket;
    socket.on("error", () => socket.destroy());
    const lines = createInterface({ input: socket });
    // A power cut resets the connection, and readline reports the error again.
    lines.on("error", () => socket.destroy());
    lines.on("line", (line) => {
      const message = JSON.parse(line) as { ready: true } | (Outcome & { id: number });
      if ("ready" in message) {
        this.ready();
        return;
      }
      this.waiting.get(message.id)?.(message);
      this.waiting.delete(message.id);
    });
  }
}

function genericCommand(
  accelerator: Accelerator,
  files: MachineFiles,
  ports: Ports,
  sockets: { readonly agent: string; readonly box: string },
): readonly string[] {
  const drive = (file: string) => ["-drive", `file=${file},format=raw,if=virtio`];
  const disk = (file: string) => ["-drive", `file=${file},format=raw,if=virtio,readonly=on`];
  const cable = ({ here, there }: NonNullable<MachineFiles["cable"]>) => [
    ...["-netdev", `socket,id=cable,localaddr=127.0.0.1:${here},udp=127.0.0.1:${there}`],
    "-device",
    `virtio-net-pci,netdev=cable,romfile=,mac=52:54:00:00:01:0${here < there ? 1 : 2}`,
  ];
  const chip = (path: string) => [
    ...["-chardev", `socket,id=chip,path=${path},server=on,wait=off`],
    ...["-serial", "chardev:chip"],
  ];
  const written = files.disk === undefined ? "" : " virtual_pi.disk";
  const generic = GENERIC_MACHINES[files.arch ?? "amd64"];
  const fast = ["-accel", "kvm", "-cpu", "host", "-smp", "2"];
  // Two emulated cores wait for each other on a busy host, and QEMU 7.2 has crashed with them.
  const slow = ["-accel", "tcg,thread=single", "-cpu", generic.cpu, "-smp", "1"];
  return [
    ...[generic.qemu, "-machine", generic.machine],
    ...["-m", String(MEMORY_MB)],
    ...(accelerator === "kvm" ? fast : slow),
    ...["-nodefaults", "-no-user-config", "-no-reboot", "-display", "none", "-serial", "stdio"],
    ...["-chardev", `socket,id=box,path=${sockets.box}`, ...generic.secondPort],
    ...(files.chip === undefined ? [] : chip(files.chip)),
    ...["-kernel", files.kernel, "-initrd", files.initramfs],
    "-append",
    `console=${generic.console} ${KERNEL_OPTIONS}${written}`,
    ...disk(files.root),
    ...disk(files.app),
    ...(files.disk === undefined ? [] : drive(files.disk)),
    ...["-netdev", describeNetwork(files, ports)],
    ...["-device", "virtio-net-pci,netdev=lan,romfile="],
    ...(files.cable === undefined ? [] : cable(files.cable)),
    ...["-device", "virtio-serial-pci", "-chardev", `socket,id=agent,path=${sockets.agent}`],
    ...["-device", "virtserialport,chardev=agent,name=virtual-pi"],
  ];
}

/** QEMU's Pi 3 A+ has the same chip and the same 512 MB of memory as a Pi Zero 2 W. */
function boardCommand(
  board: BoardFiles,
  files: MachineFiles,
  ports: Ports,
  agentSocket: string,
): readonly string[] {
  const chip = "at24c-eeprom,bus=i2c-bus.1,address=0x76,address-size=1,rom-size=512,drive=chip";
  // QEMU lacks the power controller, whose driver would crash the kernel.
  const withoutPower = "initcall_blacklist=bcm2835_pm_driver_init";
  // Building the list of hardware vendors would take a third of the first boot.
  const withoutVendors = "systemd.mask=systemd-hwdb-update.service";
  const options = `${KERNEL_OPTIONS} ${withoutPower} ${withoutVendors} virtual_pi.disk`;
  return [
    ...[...board.qemu, "-machine", "raspi3ap"],
    // The guest's clock advances by 2 ns for each instruction of any core. Its watchdog and its time
    // limits therefore see a slow Pi, however busy the host is.
    ...["-icount", "shift=1"],
    ...[
      "-nodefaults",
      "-no-user-config",
      "-display",
      "none",
      "-serial",
      "null",
      "-serial",
      "stdio",
    ],
    ...["-kernel", files.kernel, "-initrd", files.initramfs, "-dtb", board.deviceTree],
    ...["-append", `console=ttyS1 ${options}`],
    // QEMU's SD card transfers single bytes, which is too slow. A real Pi can start from USB too.
    ...["-drive", `file=${board.drive},format=raw,if=none,id=drive,cache=unsafe`],
    ...["-device", "usb-storage,drive=drive"],
    ...["-drive", `file=${board.registers},format=raw,if=none,id=chip`, "-device", chip],
    ...["-chardev", `socket,id=agent,path=${agentSocket}`],
    ...["-netdev", `${describeNetwork(files, ports)},guestfwd=tcp:${GATEWAY}:7000-chardev:agent`],
    ...["-device", "usb-net,netdev=lan"],
  ];
}

/** The guest can accept connections, but open them only to its gateway. */
function describeNetwork({ gateway = {} }: MachineFiles, ports: Ports): string {
  const forward = (from: number, to: number) => `hostfwd=tcp:127.0.0.1:${from}-:${to}`;
  const out = Object.entries(gateway)
    .map(([from, to]) => `,guestfwd=tcp:${GATEWAY}:${from}-cmd:socat - TCP:127.0.0.1:${to}`)
    .join("");
  return `user,id=lan,restrict=on,${forward(ports.api, 8080)},${forward(ports.mesh, 7946)}${out}`;
}

/**
 * Checks the processor too, because /dev/kvm can exist without its support. Then QEMU would hang.
 */
function hasKvm(): boolean {
  try {
    accessSync("/dev/kvm", constants.R_OK | constants.W_OK);
    return /^flags\s*:.*\b(vmx|svm)\b/m.test(readFileSync("/proc/cpuinfo", "utf8"));
  } catch {
    return false;
  }
}

export function freePort(): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen(0, "127.0.0.1", () => {
      const address = server.address();
      const port = typeof address === "object" && address !== null ? address.port : 0;
      server.close(() => resolve(port));
    });
  });
}
