import { base64urlnopad } from "@scure/base";
import { fromBase64url } from "#base/bytes/bytes";
import {
  AHEAD_MS_MAX,
  bytesToSign,
  type Change,
  SALT_BYTES,
  type SignedChange,
  type Signer,
  valueHash,
} from "#base/change";
import { EXIT, ExitError } from "#base/exit";
import type { NodeId } from "#base/id";
import type { Hash } from "#base/rendezvous";
import type { Millis } from "#base/time/time";
import type { OrdersDocument } from "#office/access/schemas";

/** With `after`, the signer knows the version in force, and the Pi has no say in the new one. */
export type ChangeToSign = Change & { readonly after?: number };

/** The tools that the page, the command line and the tests each bring. */
export interface SigningPorts {
  /** Sends JSON to one Pi and returns its answer. Throws if the Pi refuses or does not answer. */
  post(path: string, body: unknown): Promise<unknown>;
  /** SHA-256. */
  readonly hash: Hash;
  /** Bytes that nobody can guess. */
  randomBytes(length: number): Uint8Array;
  wallMs(): Millis;
}

/**
 * Signs changes and has one Pi store them, in their order. The Pi only says which writes they
 * replace; it has no say in office, keys and values. It refuses all if one is wrong.
 * Throws what `post` throws, and an ExitError if a change is built on a replaced value.
 */
export async function sendChanges(
  signer: Signer,
  office: NodeId,
  changes: readonly ChangeToSign[],
  ports: SigningPorts,
): Promise<void> {
  const keys = changes.map(({ key }) => key);
  const { orders } = (await ports.post("/v1/changes/order", { keys })) as OrdersDocument;
  const documents = changes.map((change, at) => {
    const { after = 0, order = "" } = orders[at] ?? {};
    if ((change.builtOn ?? after) !== after) {
      throw new ExitError(EXIT.failed, `${change.key} was changed meanwhile: try again`);
    }

    const place = { after, order: fromBase64url(order) ?? new Uint8Array() };
    const signed = signChange(signer, office, { ...place, ...change }, ports);
    const { key, json, version } = signed;
    const salt = base64urlnopad.encode(signed.salt);
    const signature = base64urlnopad.encode(signed.signature);
    return { key, json, version, order, salt, signature };
  });
  await ports.post("/v1/changes", { signer: signer.id, changes: documents });
}

/** Signs one change. `after` and `order` come from a Pi. Throws if `after` is implausible. */
export function signChange(
  signer: Signer,
  office: NodeId,
  change: Change & { readonly after: number; readonly order: Uint8Array },
  { hash, randomBytes, wallMs }: Omit<SigningPorts, "post">,
): SignedChange {
  const { key, value, after, order, builtOn, isShown } = change;
  const nowMs = Math.floor(wallMs());
  if (!Number.isSafeInteger(after) || after > nowMs + AHEAD_MS_MAX) {
    const fix = "remove the person or link that set it last, or use another Pi";
    throw new Error(`this Pi asks for an impossible version of ${key}: ${fix}`);
  }
  const json = value === undefined ? undefined : JSON.stringify(value);
  const salt = randomBytes(SALT_BYTES);
  const version = builtOn === undefined || isShown ? Math.max(after + 1, nowMs) : builtOn + 1;
  const unsigned = { key, json, salt, version, order };
  const signature = signer.sign(bytesToSign(office, unsigned, valueHash(unsigned, hash)));
  return { ...unsigned, signer: signer.id, signature };
}
