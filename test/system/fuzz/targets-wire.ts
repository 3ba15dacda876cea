import { equalBytes, utf8 } from "#base/bytes/bytes";
import { type Address, addressOf, nodeIdOfKey, parseAddress, parseNodeId } from "#base/id";
import type { Pipe } from "#mesh/connections/peer-connection";
import { PeerConnection } from "#mesh/connections/peer-connection";
import { createFrameCodec } from "#mesh/protocol/overlay/codec";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import {
  decodeIncarnationStart,
  encodeIncarnationStart,
} from "#mesh/protocol/replica/incarnation-start";
import { identityFromPem } from "#trust/keys/identity";
import { officeKey } from "#trust/keys/office-key";
import { firstCredential } from "#trust/members/credential";
import { encodeHello, judgeHello } from "#trust/members/hello";
import { Mesh } from "#trust/members/membership";
import { type FuzzTarget, hold } from "./target.ts";

const table = new IdentityTable();
const frames = createFrameCodec(table);
const entries = createEntryCodec(table);
const SIGNATURE = new Uint8Array(64).fill(7);

/** Fixed keys in the format of RFC 8410, so that the samples stay valid. */
const pem = (seed: string) =>
  `-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEI${seed}\n-----END PRIVATE KEY-----\n`;
function identityOf(seed: string) {
  const identity = identityFromPem(pem(seed));
  if (!identity.ok) throw new Error(identity.error);
  return identity.value;
}
export const ROOT = identityOf("HT1kLyXXzqN2bKbLlzhmzyxUzWHTWZ7DxqB9gvVxFvU");
export const MEMBER = identityOf("Bv7rSQ0Gx3lCrOq6lD4RzyT4QxCIB9xg5Z3iDq0i2fE");
export const MESH = new Mesh(officeKey(ROOT.id));
export const CREDENTIAL = firstCredential(ROOT, MEMBER.id, ["lab"]);

const frame: FuzzTarget = {
  name: "frame",
  form: "bytes",
  take: (input) => {
    const decoded = frames.decode(input);
    if (!decoded.ok) return;
    const again = frames.encode(decoded.value);
    const twice = frames.decode(again);
    hold(
      twice.ok && equalBytes(frames.encode(twice.value), again),
      "encoding it again gives another frame",
    );
  },
};

const entry: FuzzTarget = {
  name: "entry",
  form: "bytes",
  take: (input) => {
    const decoded = entries.decode(input, SIGNATURE);
    if (!decoded.ok) return;
    hold(decoded.value.body === input, "the signed bytes are lost");
    const body = entries.encode(decoded.value);
    const twice = entries.decode(body, SIGNATURE);
    hold(
      twice.ok && equalBytes(entries.encode(twice.value), body),
      "encoding it again gives another entry",
    );
  },
};

const incarnationStart: FuzzTarget = {
  name: "incarnation-start",
  form: "bytes",
  take: (input) => {
    const decoded = decodeIncarnationStart(input);
    if (decoded === undefined) return;
    const again = encodeIncarnationStart(decoded);
    const twice = decodeIncarnationStart(again);
    hold(
      twice !== undefined && equalBytes(encodeIncarnationStart(twice), again),
      "encoding it again gives another incarnation start",
    );
  },
};

const hello: FuzzTarget = {
  name: "hello",
  form: "bytes",
  take: (input) => {
    const checked = judgeHello(MESH, MEMBER.id, input);
    if (checked.ok)
      hold(
        MESH.admits(MEMBER.id, checked.value.credential),
        "a node that is not a member is accepted",
      );
  },
};

const membership: FuzzTarget = {
  name: "membership",
  form: "bytes",
  take: (input) => {
    hold(!MESH.admits(ROOT.id, input), "the root is accepted with another node's credential");
    MESH.admits(MEMBER.id, input);
  },
};

/** The messages of a connection. Each follows its length in two bytes. */
const handshake: FuzzTarget = {
  name: "handshake",
  form: "bytes",
  take: (input) => {
    let isOpen = true;
    const pipe: Pipe = {
      bytesIn: 0,
      bytesOut: 0,
      bufferedBytes: 0,
      send: () => hold(isOpen, "a message is sent on a closed connection"),
      close: () => {
        isOpen = false;
      },
    };
    const own = { mesh: MESH, boot: "own", credential: CREDENTIAL, addresses: [] };
    const identity = {
      self: ROOT.id,
      hello: () => encodeHello(own),
      checkHello: (peer: typeof ROOT.id, bytes: Uint8Array) => judgeHello(MESH, peer, bytes),
    };
    let isHeard = false;
    const remote = addressOf("192.0.2.1", 1);
    const wire: PeerConnection = new PeerConnection(
      pipe,
      { peer: MEMBER.id, remote, initiator: "peer" },
      identity,
      {
        helloAccepted: () => {
          isHeard = true;
          wire.accept();
        },
        acceptedByPeer: () => {},
        frame: (bytes) => {
          hold(isHeard, "a frame is accepted before the hello");
          frames.decode(bytes);
        },
        closed: () => {},
      },
    );
    wire.sendHello();
    for (const message of pieces(input)) wire.receive(message);
  },
};

const names: FuzzTarget = {
  name: "names",
  form: "text",
  words: ["did:key:z6Mk", "[::1]:80", "fe80::1%eth0", ":65535", ":65536", "localhost:7946"],
  take: (input) => {
    const text = Buffer.from(input).toString("utf8");
    const id = parseNodeId(text);
    if (id !== undefined)
      hold(parseNodeId(nodeIdOfKey(table.keyOf(id))) !== undefined, "the id can't be parsed again");
    const address: Address | undefined = parseAddress(text);
    hold(address === undefined || address === text, "parsing changes the address");
  },
};

/** Splits an input into messages. Each follows its length in two bytes. */
export function pieces(input: Uint8Array): readonly Uint8Array[] {
  const found: Uint8Array[] = [];
  for (let at = 0; at + 2 <= input.length;) {
    const length = (input[at] ?? 0) * 256 + (input[at + 1] ?? 0);
    found.push(input.subarray(at + 2, at + 2 + length));
    at += 2 + length;
  }
  return found;
}

/** The reverse of `pieces`. */
export function joined(messages: readonly Uint8Array[]): Uint8Array {
  return new Uint8Array(
    messages.flatMap((bytes) => [bytes.length >> 8, bytes.length & 0xff, ...bytes]),
  );
}

export const HELLO = encodeHello({
  mesh: MESH,
  boot: "0011223344556677",
  credential: CREDENTIAL,
  addresses: [addressOf("192.0.2.7", 7946), addressOf("2001:db8::7", 7946)],
});
export const INCARNATION_START = encodeIncarnationStart({
  base: 2,
  credential: utf8("member"),
  boot: "0011223344556677",
  inReplyTo: 0,
  moved: 0,
  merged: [{ incarnation: 2 ** 32 + 5, first: 1, last: 9 }],
});

export const WIRE_TARGETS = [frame, entry, incarnationStart, hello, membership, handshake, names];
