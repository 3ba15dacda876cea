// The messages with which a new Pi joins an office, and the existing member's side of the exchange.
// `seek-office.ts` is the new Pi's side.
//
// The new Pi connects to a member, reads its greeting, and sends a permit, which proves that it has
// a join code. The permit is bound to the key that TLS has verified, so no one else can use it. The
// answer is either a refusal or a credential, which is the new Pi's proof of membership.

import { bytes, oneOf, optional, record } from "#base/bytes/tlv";
import type { NodeId } from "#base/id";
import type { JoinResponder } from "#mesh/connections/port";
import { CREDENTIAL_BYTES_MAX } from "#mesh/protocol/replica/incarnation-start";
import { nodeIdField } from "#mesh/tables/single-writer-table";
import { type Admissions, JOIN_REFUSALS } from "../members/admissions.ts";
import { permitRecord } from "../members/credential.ts";

/**
 * Names the member's office. The greeting isn't signed, so the new Pi can only trust it after
 * verifying the credential in the answer.
 */
export const greetingRecord = record({ office: nodeIdField(1) });

/** The member's answer. If both fields are missing, the member is busy. */
export const answerRecord = record({
  credential: optional(bytes(1, CREDENTIAL_BYTES_MAX)),
  refusal: optional(oneOf(2, JOIN_REFUSALS)),
});

/** Creates the handler for join requests. `admit` decides whether to accept a Pi. */
export function joinResponder(office: NodeId, admit: Admissions["admit"]): JoinResponder {
  return {
    greeting: () => greetingRecord.encode({ office }),
    answer: (peer, request) => {
      const permit = permitRecord.decode(request);
      if (!permit.ok) return undefined;

      const admitted = admit(peer, permit.value);
      if (admitted.ok) return answerRecord.encode({ credential: admitted.value });
      return answerRecord.encode(admitted.error === "busy" ? {} : { refusal: admitted.error });
    },
  };
}
