import type { Outcome } from "./guest/orders.ts";
import type { Machine } from "./machine.ts";

/** The room of the virtual Pi. */
export const ROOM = "lab";

/** Runs a watercooler command in the guest, as the user of the service. */
export function watercooler(pi: Machine, ...args: readonly string[]): Promise<Outcome> {
  const program = ["/opt/virtual-pi/node", "/opt/virtual-pi/watercooler/bin/watercooler.js"];
  const user = ["setpriv", "--reuid=watercooler", "--regid=watercooler", "--groups=gpio,i2c"];
  return pi.attempt({ do: "run", command: [...user, ...program, ...args] });
}

async function configure(pi: Machine): Promise<void> {
  const config = {
    node: { name: "virtual-pi", room: ROOM },
    mesh: {
      listen: "0.0.0.0:7946",
      advertise: [`127.0.0.1:${pi.ports.mesh}`],
      discovery: "off",
    },
    api: { listen: "0.0.0.0:8080" },
    neighbours: { read: false },
  };
  await pi.write("/etc/watercooler/watercooler.yaml", JSON.stringify(config));
}

export async function install(pi: Machine, files: Readonly<Record<string, string>>): Promise<void> {
  const data = "/var/lib/watercooler";
  await pi.run("mkdir", "-p", "/etc/watercooler", data);
  await configure(pi);
  for (const [name, text] of Object.entries(files)) {
    await pi.write(`${data}/${name}`, text);
    await pi.run("chmod", "600", `${data}/${name}`);
  }
  await pi.run("chown", "-R", "watercooler", "/etc/watercooler", data);
  await pi.run("systemctl", "start", "watercooler").catch(async (cause: unknown) => {
    throw new Error(String(await pi.run("journalctl", "-u", "watercooler", "-n", "40")), { cause });
  });
}
