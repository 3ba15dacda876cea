import type { NamedMistake } from "./overlay-mistakes.ts";

/** Mistakes that lose data, or that let a removed node in. The simulator must notice them. */
export const NODE_MISTAKES: readonly NamedMistake[] = [
  {
    name: "an answer leaves out some nodes",
    file: "protocol/replica/sync.ts",
    from: `    deltas.push(delta);
`,
    to: `    if (deltas.length < 2) deltas.push(delta);
`,
  },
  {
    name: "a durable write is acknowledged before it is on the card",
    file: "persistence.ts",
    from: 'const done = this.flush("own", "durable");',
    to: 'const done = this.flush("own", "batched");',
  },
  {
    name: "a durable write is not saved",
    file: "driver.ts",
    from: "const saved = persistence.writeAhead(entry);",
    to: "const saved = ok(undefined) as Result<void, StoreFailure>;",
  },
  {
    name: "a node follows a clock that is far ahead",
    file: "protocol/replica/replica.ts",
    from: "this.clock.observe(entry.stamp, wallMs);",
    to: "this.clock.observe(entry.stamp, entry.stamp.wallMs);",
    scenario: "wrong-clocks",
  },
  {
    name: "a restart forgets one node",
    file: "persistence.ts",
    from: "    for (const { origin, coverage, entries } of snapshot.origins) {",
    to: "    for (const { origin, coverage, entries } of snapshot.origins.slice(1)) {",
  },
  {
    name: "the connection of a removed node stays open",
    file: "removals.ts",
    from: "closeSoon(peer);",
    to: "void peer;",
  },
  {
    name: "a removed node goes on writing",
    file: "driver.ts",
    from: `    if (this.isForgotten) return { ok: false, error: "forgotten" };
`,
    to: "",
  },
  {
    name: "the entries of a removed node stay",
    file: "protocol/replica/replica.ts",
    from: "if (origin !== this.ports.self) this.forget(origin);",
    to: "",
  },
  {
    name: "signatures are not checked",
    file: "protocol/replica/replica.ts",
    from: 'if (!source && !this.ports.verify(entry)) return { ...KNOWN_ENTRY, refusal: "forged" };',
    to: "",
  },
  {
    name: "a node without a credential is believed",
    file: "protocol/replica/replica.ts",
    from: "    if (!this.ports.admit(entry.origin, start.credential)) return undefined;",
    to: "",
  },
  {
    name: "own entries are not saved regularly",
    file: "driver.ts",
    from: '    this.every(OWN_FLUSH_MS, () => persistence.flushUrgent("own"));',
    to: "",
  },
  {
    name: "the entries of others are not saved",
    file: "driver.ts",
    from: '    this.every(OTHERS_FLUSH_MS, () => persistence.flushUrgent("all"));',
    to: "",
  },
  {
    name: "a stop saves nothing",
    file: "driver.ts",
    from: 'this.parts.persistence.flush("all", "durable");\n    await',
    to: "await",
  },
  {
    name: "the first entry of a process is sent before it is saved",
    file: "driver.ts",
    from: `    persistence.flush("own", "batched");
    this.announce(entries);`,
    to: "    this.announce(entries);",
  },
  {
    name: "what a full disk refused is not saved later",
    file: "persistence.ts",
    from: `    if (!done.ok) return done;
    for (const origin of changed) this.dirty.delete(origin);`,
    to: `    for (const origin of changed) this.dirty.delete(origin);
    if (!done.ok) return done;`,
  },
  {
    name: "replaced entries stay on the disk",
    file: "persistence.ts",
    from: "if (held === undefined) drop.push(row);",
    to: "if (held === undefined) continue;",
  },
  {
    name: "the entries of a removed node stay on the disk",
    file: "persistence.ts",
    from: "const forget = [...this.droppedOrigins];",
    to: "const forget: NodeId[] = [];",
  },
  {
    name: "the number of an incarnation is not reserved",
    file: "protocol/replica/writer.ts",
    from: "    reserve(this.incarnation);",
    to: "    void reserve;",
  },
  {
    name: "a restarted node uses a lower number",
    file: "protocol/replica/writer.ts",
    from: "nextIncarnation(this.highestIncarnation(), random.next())",
    to: "nextIncarnation(this.incarnation, random.next())",
  },
  {
    name: "a restarted node has forgotten who was removed",
    file: "assemble.ts",
    from: "  replica.applyRemovals();",
    to: "",
  },
  {
    name: "the addresses of connected peers are not saved",
    file: "driver.ts",
    from: "        persistence.remember([peer]);",
    to: "",
  },
  {
    name: "of two clones, none gives way",
    scenario: "cards-of-one-image",
    file: "own-incarnations.ts",
    from: "return ours.boot > theirs.boot;",
    to: "return false;",
  },
  {
    name: "a failed write shows its value",
    file: "driver.ts",
    from: "if (saved.ok) this.announce(",
    to: "this.announce(",
  },
];
