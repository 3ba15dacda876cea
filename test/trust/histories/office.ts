// An office on the simulator's network, with real keys, credentials and operations.

import assert from "node:assert/strict";
import { callOperation } from "#api/call";
import type { Session } from "#api/client/access";
import type { Key } from "#api/client/keys";
import { findOperation } from "#api/http/router";
import { toHex } from "#base/bytes/bytes";
import { addressOf, type NodeId } from "#base/id";
import { silentLog } from "#base/log";
import { randomInt } from "#base/random";
import type { Timers } from "#base/time/timers";
import { checkConfig } from "#config/check";
import { completeConfig } from "#config/config";
import { keyRules, tables } from "#daemon/features";
import { meets } from "#feature/caller";
import { type BareNode, createFeatures, type Feature } from "#feature/feature";
import { Refused } from "#feature/operation";
import { assembleNode } from "#mesh/assemble";
import type { LinkEvent } from "#mesh/links/port";
import type { Message } from "#mesh/protocol/overlay/messages";
import type { Entry } from "#mesh/protocol/replica/entry";
import { accessFeature } from "#office/access/feature";
import { calendarsFeature } from "#office/calendars/feature";
import { devicesFeature } from "#office/devices/feature";
import { networkFeature } from "#office/network/feature";
import { nodesFeature } from "#office/nodes/feature";
import { peopleFeature } from "#office/people/feature";
import { roomsFeature } from "#office/rooms/feature";
import { sensorsFeature } from "#office/sensors/feature";
import { settingsFeature } from "#office/settings/feature";
import { thermostatsFeature } from "#office/thermostats/feature";
import { identityOfSeed } from "#trust/keys/identity";
import { issueCredential, signPermit } from "#trust/members/credential";
import { membersFeature } from "#trust/members/feature";
import { Members } from "#trust/members/members";
import { openTrust } from "#trust/open-trust";
import type { TrustContext } from "#trust/trust-context";
import { SimClock } from "../../simulator/clock.ts";
import { SimDiscovery, type SimLan } from "../../simulator/discovery.ts";
import { codecOf, entryCodec } from "../../simulator/frames.ts";
import { MESH_PORT, SimTransport } from "../../simulator/transport.ts";
import { World } from "../../simulator/world.ts";
import { StandInMachine } from "../../support/stand-ins/lan.ts";
import { MemoryStore } from "../../support/stand-ins/memory-store.ts";

const FEATURES = [
  nodesFeature,
  settingsFeature,
  devicesFeature,
  networkFeature,
  sensorsFeature,
  peopleFeature,
  roomsFeature,
  calendarsFeature,
  thermostatsFeature,
  accessFeature,
  membersFeature,
];
const FILE = await checkConfig("pi", JSON.stringify({ neighbours: { read: false } }));

/** Signs with OpenSSL, which is much faster than the client's own keys. */
export function keyOf(seed: Uint8Array): Key {
  const { id, sign } = identityOfSeed(seed);
  return { id, sign, secret: "" };
}

/** The network and its clock. Frames overtake each other. */
export class HistoryOffice {
  readonly world: World;
  readonly clock: SimClock;
  readonly lan: SimLan;
  readonly pis: HistoryPi[] = [];
  /** All Pis check the same entries, so they share the results. */
  readonly verified = new WeakMap<Entry, boolean>();

  constructor(
    readonly id: NodeId,
    seed: number,
  ) {
    this.world = new World({ seed, protocol: "unchecked" });
    const { network, scheduler } = this.world;
    network.conditions = { latencyMs: [1, 40], loss: 0, duplication: 0, reordering: 0.5 };
    this.clock = new SimClock(scheduler, 1);
    const running = () => this.pis.map(({ transport }) => transport).filter(({ isUp }) => isUp);
    this.lan = { network, multicastWorks: true, running };
  }

  /** The same bytes for the same seed. */
  randomBytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => randomInt(this.world.random, 256));
  }

  async add(name: string, key: Key, credential: Uint8Array): Promise<HistoryPi> {
    const pi = new HistoryPi(this, name, key, credential);
    await pi.start();
    this.pis.push(pi);
    return pi;
  }
}

export class HistoryPi {
  context!: TrustContext;
  transport!: SimTransport;
  /** Only for the hacked Pi: it passes no removal on, but claims that nothing is missing. */
  isWithholding = false;
  private readonly disk = new MemoryStore();

  constructor(
    private readonly office: HistoryOffice,
    readonly name: string,
    readonly key: Key,
    readonly credential: Uint8Array,
  ) {}

  get id(): NodeId {
    return this.key.id;
  }

  get replica() {
    return this.context.replica;
  }

  admits({ id, credential }: Pick<HistoryPi, "id" | "credential">): boolean {
    return this.context.trust.mesh.admits(id, credential);
  }

  /** The credential that it gives to a key without any check. */
  smuggle(node: NodeId, code: Key): Uint8Array {
    const { key: signer, credential, replica, office } = this;
    const admitter = { office: office.id, signer, credential, replica };
    const permit = signPermit(office.id, code, node, []);
    return issueCredential(admitter, node, permit, 0) ?? assert.fail("too long");
  }

  async start(): Promise<void> {
    const { office, name, id: self, credential, disk: store } = this;
    const { clock, world } = office;
    const boot = toHex(office.randomBytes(8));
    const trust = openTrust(this.key, { mesh: office.id, credential, contacts: [] });
    const timers: Timers = {
      set: (ms, run) => clock.set(ms, () => this.transport === transport && run()),
    };
    const credentialOf = (peer: NodeId) =>
      office.pis.find(({ id }) => id === peer)?.credential ?? new Uint8Array();
    const onLink = (event: LinkEvent) => {
      if (event.type !== "up") return mesh.onLink(event);
      mesh.onLink({ ...event, hello: { ...event.hello, credential: credentialOf(event.peer) } });
    };
    const transport = new SimTransport(
      { host: name, self, boot, mesh: "" },
      world.network,
      onLink,
      (peer) => trust.mesh.admits(peer, credentialOf(peer)),
    );
    this.transport = transport;

    const verify = (entry: Entry) => {
      const isSigned = office.verified.get(entry) ?? trust.trust.verify(entry);
      office.verified.set(entry, isSigned);
      return isSigned;
    };
    const codec = codecOf("by-reference");
    const discovery = new SimDiscovery(transport, office.lan, world.random.fork(), timers.set);
    const addresses = () => [addressOf(name, MESH_PORT)];
    const shared = { store, transport, addresses, clock, timers, log: silentLog };
    const { node: mesh, ...assembled } = assembleNode({
      ...shared,
      identity: { ...trust.identity, boot },
      trust: { ...trust.trust, verify },
      rules: keyRules,
      parameters: world.parameters,
      entryCodec,
      frameCodec: {
        ...codec,
        encode: (message, version) =>
          codec.encode(this.isWithholding ? withoutRemovals(message) : message, version),
      },
      discovery,
      random: world.random.fork(),
      prepare: (replica) => trust.mesh.follow(replica),
    });
    world.network.attach(transport);
    mesh.begin();
    discovery.open((hint) => mesh.onHint(hint));

    assert.ok(FILE.ok);
    const node = { ...shared, ...assembled, self, mesh, random: world.random.fork() };
    const { context, before, after } = await createFeatures(FEATURES as readonly Feature[], {
      ...node,
      trust,
      members: new Members(node, trust),
      boot,
      config: completeConfig(FILE.value, { env: {}, hostname: name, homedir: "" }, "unused"),
      version: "0",
      meshId: office.id,
      recoveryKey: { read: () => undefined, wipe: () => {} },
      discovery: { state: () => [] } as unknown as BareNode["discovery"],
      hardware: { networks: new StandInMachine() } as unknown as Required<BareNode>["hardware"],
      hash: trust.mesh.key.hash,
      urls: () => [],
      officeUrl: () => undefined,
      openBroker: () => assert.fail("no feature uses a broker"),
      joinedAs: (id: NodeId) => trust.mesh.credentialOf(id),
    });
    this.context = context;
    for (const service of [...before, ...after]) await service.start?.();
  }

  /** It forgets all that it has only in memory. */
  async restart(): Promise<void> {
    await this.context.mesh.stop();
    await this.start();
  }

  callerWith(key: NodeId) {
    const sender = { from: "office", ip: undefined, accepts: "", challenge: "", key } as const;
    return this.context.use(accessFeature).callerOf(sender);
  }

  /** Its requests throw `Refused`. */
  sessionOf(key: Key): Session {
    const send: Session["send"] = async (method, target, body) => {
      const { route, params, query } = findOperation(this.context.features, method, target);
      const caller = this.callerWith(key.id);
      if (!caller.ok || !meets(caller.value, route.operation.needs)) {
        throw new Refused(401, "not allowed");
      }

      const input = { params, query, body: body && JSON.parse(JSON.stringify(body)) };
      return callOperation(route, input, caller.value, this.context);
    };
    return { office: this.office.id, key, send };
  }
}

function withoutRemovals(message: Message): Message {
  const passes = ({ key }: Entry) => !tables.takesBack(key);
  if ("broadcasts" in message) {
    return { ...message, broadcasts: message.broadcasts.filter(({ entry }) => passes(entry)) };
  }
  return message.type === "delta"
    ? { ...message, entries: message.entries.filter(passes) }
    : message;
}
