// The messages of the join protocol, and the member's side of the exchange. A new Pi connects to a
// member, reads its greeting, sends a permit, and receives one answer. The permit is bound to the
// key that TLS has verified, so no one else can use it. `seek-office.ts` is the new Pi's side.

import { bytes, oneOf, optional, record } from "#base/bytes/tlv";
import type { NodeId } from "#base/id";
import type { JoinResponder } from "#mesh/connections/port";
import { CREDENTIAL_BYTES_MAX } from "#mesh/protocol/replica/incarnation-start";
import { nodeIdField } from "#mesh/tables/single-writer-table";
import { type Admissions, JOIN_REFUSALS } from "../members/admissions.ts";
import { permitRecord } from "../members/credential.ts";

/** The greeting isn't signed, so the new Pi has to verify the credential that it receives. */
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
