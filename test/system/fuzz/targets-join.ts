import { equalBytes } from "#base/bytes/bytes";
import type { RecordCodec } from "#base/bytes/tlv";
import { answerRecord, greetingRecord } from "#trust/joining/join-messages";
import { permitRecord, signPermit } from "#trust/members/credential";
import { decodeJoinCode, encodeJoinCode } from "#trust/members/join-code";
import { type FuzzTarget, hold } from "./target.ts";
import { CREDENTIAL, MEMBER, ROOT } from "./targets-wire.ts";

/** Checks that a decoded record stays the same when it is encoded and decoded again. */
export function stable<T>(codec: RecordCodec<T>, input: Uint8Array): void {
  const decoded = codec.decode(input);
  if (!decoded.ok) return;
  const again = codec.encode(decoded.value);
  const twice = codec.decode(again);
  hold(
    twice.ok && equalBytes(codec.encode(twice.value), again),
    "encoding it again gives another message",
  );
}

/** The messages between a new node and a member. */
const joining: FuzzTarget = {
  name: "join",
  form: "bytes",
  take: (input) => {
    stable(greetingRecord, input);
    stable(permitRecord, input);
    stable(answerRecord, input);
  },
};

/** Join codes, as people type them. */
const codes: FuzzTarget = {
  name: "codes",
  form: "text",
  words: ["0", "O", "l", "I", "-", " ", "U", "u"],
  take: (input) => {
    const text = Buffer.from(input).toString("utf8");
    const code = decodeJoinCode(text);
    if (code.ok)
      hold(decodeJoinCode(encodeJoinCode(code.value)).ok, "encoding it again gives another code");
    else hold(!code.error.includes("\n"), "the error has two lines");
  },
};

/** Valid samples for the corpus. */
export const JOIN_SAMPLES = {
  greeting: greetingRecord.encode({ office: ROOT.id }),
  request: permitRecord.encode(signPermit(ROOT.id, ROOT, MEMBER.id, ["kitchen-pi"])),
  answer: answerRecord.encode({ credential: CREDENTIAL }),
  code: encodeJoinCode({
    secret: new Uint8Array(16).fill(9),
    officeTag: new Uint8Array(8).fill(4),
  }),
};
export const JOIN_TARGETS = [joining, codes];
