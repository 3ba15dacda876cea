import type { HostDocument } from "#office/network/schemas";

/** A host that is here. `number` (1 to 65,535) is the end of its IP and MAC address. */
export function host(number: number, over: Partial<HostDocument> = {}): HostDocument {
  const bytes = [number >> 8, number & 255];
  const ip = `10.0.${bytes.join(".")}`;
  return {
    mac: `3c:22:fb:00:${bytes.map((byte) => byte.toString(16).padStart(2, "0")).join(":")}`,
    ip,
    ips: [ip],
    subnet: "10.0.0.0/22",
    state: "here",
    first_seen: null,
    last_seen: "2026-11-21T09:30:00.000Z",
    private_address: false,
    seen_by: [],
    ...over,
  };
}
