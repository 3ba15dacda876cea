import { createHash } from "node:crypto";
import type { NodeId } from "#base/id";
import type { OfficeKey } from "../members/credential.ts";
import { createVerifier } from "./identity.ts";

/** Checks the signatures of an office with Node's OpenSSL. */
export function officeKey(office: NodeId): OfficeKey {
  const hash = (bytes: Uint8Array) => new Uint8Array(createHash("sha256").update(bytes).digest());
  return { office, verify: createVerifier(), hash };
}
