// A private D-Bus with a BlueZ that only replays packets. The Pi uses its real D-Bus code for it.
// Whether that code understands the real BlueZ is tested on the virtual Pi.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createConnection as connect } from "node:net";
import { join } from "node:path";
import { type BusMessage, createConnection } from "@homebridge/dbus-native";

const CALL = 1;
const REPLY = 2;
const SIGNAL = 4;
const DAEMON = "org.freedesktop.DBus";
const ADAPTER = "/org/bluez/hci0";
const DEVICE = "org.bluez.Device1";
const MONITOR = { path: "/watercooler/0", interface: "org.bluez.AdvertisementMonitor1" };
const BTHOME_UUID = "0000fcd2-0000-1000-8000-00805f9b34fb";
const OBJECTS = [
  [
    ADAPTER,
    [
      ["org.bluez.Adapter1", [["Powered", ["b", true]]]],
      ["org.bluez.AdvertisementMonitorManager1", []],
    ],
  ],
];

export interface ReplayedBluez {
  /** Put it before a command, so that the command sees this bus and an adapter. */
  readonly prefix: readonly [string, ...string[]];
  /** Reports a BTHome packet with the two messages that BlueZ sends for one. */
  hear(address: string, signal: number, bytes: Uint8Array): void;
}

export async function replayedBluez(folder: string): Promise<ReplayedBluez> {
  const socket = await startBus(folder);
  const bus = createConnection({ stream: connect(socket), authMethods: ["EXTERNAL"] });
  let serial = 0;
  const send = (message: BusMessage) => bus.message({ ...message, serial: ++serial });
  const senders = new Map<string, unknown>();
  let listener: string | undefined;
  bus.on("message", (message: BusMessage) => {
    const { type, member, path = "", sender: destination } = message;
    if (type !== CALL) return;
    const answers: Record<string, BusMessage> = {
      GetManagedObjects: { signature: "a{oa{sa{sv}}}", body: [OBJECTS] },
      GetAll: { signature: "a{sv}", body: [senders.get(path) ?? []] },
    };
    send({ ...answers[member ?? ""], type: REPLY, replySerial: message.serial, destination });
    if (member !== "RegisterMonitor") return;
    listener = destination;
    send({ ...MONITOR, type: CALL, destination, member: "Activate" });
  });
  const path = "/org/freedesktop/DBus";
  const daemon = { type: CALL, destination: DAEMON, path, interface: DAEMON };
  send({ ...daemon, member: "Hello" });
  send({ ...daemon, member: "RequestName", signature: "su", body: ["org.bluez", 0] });

  const mounts =
    "mount -t tmpfs none /sys/class && mkdir -p /sys/class/bluetooth/hci0 && " +
    `mount --bind ${folder}/run /run && exec "$@"`;
  return {
    prefix: ["unshare", "--map-current-user", "--keep-caps", "--mount", "sh", "-c", mounts, "sh"],
    hear(address, signal, bytes) {
      if (listener === undefined) return;
      const path = `${ADAPTER}/dev_${address.toUpperCase().replaceAll(":", "_")}`;
      const changed = [
        ["RSSI", ["n", signal]],
        ["ServiceData", ["a{sv}", [[BTHOME_UUID, ["ay", bytes]]]]],
      ];
      senders.set(path, [["Address", ["s", address]], ...changed]);
      const found = { member: "DeviceFound", signature: "o", body: [path] };
      send({ ...MONITOR, ...found, type: CALL, destination: listener });
      const change = { member: "PropertiesChanged", signature: "sa{sv}as" };
      const body = [DEVICE, changed, []];
      send({ ...change, type: SIGNAL, path, interface: `${DAEMON}.Properties`, body });
    },
  };
}

/** Returns the path of its socket. */
async function startBus(folder: string): Promise<string> {
  mkdirSync(join(folder, "run/dbus"), { recursive: true });
  const socket = join(folder, "run/dbus/system_bus_socket");
  const file = join(folder, "bus.conf");
  const rules = ['own="*"', 'send_destination="*"', 'receive_sender="*"'];
  writeFileSync(
    file,
    `<busconfig><listen>unix:path=${socket}</listen>
     <limit name="max_replies_per_connection">1000000</limit>
     <policy context="default">${rules.map((rule) => `<allow ${rule}/>`).join("")}</policy>
     </busconfig>`,
  );
  const options = ["--nofork", "--print-address", `--config-file=${file}`];
  const daemon = spawn("dbus-daemon", options, { stdio: ["ignore", "pipe", "ignore"] });
  await once(daemon.stdout, "data");
  return socket;
}
