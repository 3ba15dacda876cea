// Remembers what the live data says about the office's Pis, so that a program in Node.js can find
// another Pi and recognise it.

import * as v from "valibot";
import type { LiveMessage, LiveSnapshot } from "../live-messages.ts";
import { rankOrigins } from "../pi-origins.ts";
import { destinationOf } from "./pi-socket.ts";

const piSchema = v.object({ id: v.string(), state: v.string(), api: v.array(v.string()) });

/** The parts of a message that decide where a token is sent. */
const factsSchema = v.object({
  nodes: v.optional(v.array(piSchema)),
  gone: v.optional(v.object({ nodes: v.optional(v.array(v.string())) })),
  mesh: v.optional(v.object({ mesh: v.string() })),
  self: v.optional(v.object({ certificate_sha256: v.optional(v.string()) })),
});

export class KnownPis {
  private readonly pis = new Map<string, v.InferOutput<typeof piSchema>>();
  private office: string | undefined;
  private fingerprint: string | undefined;
  private readonly withdrawn = new Set<string>();
  private readonly home: string;

  constructor(home: string) {
    this.home = home;
  }

  /** Call this with each message of the live socket. */
  note(message: LiveMessage): void {
    const parsed = v.safeParse(factsSchema, message);
    if (!parsed.success) return;

    const { nodes = [], gone, mesh, self } = parsed.output;
    if (message.type === "snapshot") this.pis.clear();
    for (const pi of nodes) this.pis.set(pi.id, pi);
    for (const id of gone?.nodes ?? []) this.pis.delete(id);
    this.office = mesh?.mesh ?? this.office;
    if (self === undefined) return;

    if (this.fingerprint !== undefined) this.withdrawn.add(this.fingerprint);
    this.fingerprint = self.certificate_sha256;
    if (this.fingerprint !== undefined) this.withdrawn.delete(this.fingerprint);
  }

  /** Returns the origins of the other Pis, with the most promising one first. */
  origins(): readonly string[] {
    // A Pi only lists its port with "http://", although the same port also speaks TLS.
    const { hostname, origin } = new URL(this.home);
    const from = { protocol: "http:", hostname, origin };
    const homeAddress = addressOf(this.home);
    return rankOrigins(this.pis.values(), from).filter(
      (url) => URL.canParse(url) && addressOf(url) !== homeAddress,
    );
  }

  isSameOffice({ mesh }: Partial<LiveSnapshot>): boolean {
    return this.office !== undefined && mesh?.mesh === this.office;
  }

  /** Whether this is the office's current certificate, whose key only its Pis have. */
  isOfficeCertificate(fingerprint: string): boolean {
    return fingerprint === this.fingerprint;
  }

  /** Whether the office has given up this certificate, as it does when a lost Pi is removed. */
  isWithdrawn(fingerprint: string): boolean {
    return this.withdrawn.has(fingerprint);
  }
}

function addressOf(url: string): string {
  const { host, port } = destinationOf(url);
  return `${host} ${port}`;
}
