// The page's requests. The code that signs is loaded only in a browser that has a key.

import type { TFunction } from "i18next";
import type { Session } from "#api/client/access";
import type { ProblemDocument } from "#api/schemas";
import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import type { AccessDocument } from "#office/access/schemas";
import { askToSignIn, dropKey, isSignedIn, ownKey } from "./own-key.ts";
import { apiUrl, piFetch } from "./serving-pi.ts";

export const ACCESS_PATH = "/v1/access";
/** In place of an HTTP status when no answer came. */
export const NO_ANSWER = 0;
export const UNKNOWN_KEY = 401;
export const NOT_ALLOWED = 403;
const IMPOSSIBLE = 422;
/** A running Pi answers sooner. One without power never does. */
const OWN_ADDRESS_MS_MAX = 4_000;

interface RequestOptions {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly body?: string;
  /** The Pi to ask. Default: the one that sends the live data. */
  readonly origin?: string;
  /** A media type. */
  readonly accept?: string;
  /** Ends the request. Default: it ends when the live socket closes. */
  readonly signal?: AbortSignal;
}

/** The result of a write. `detail` is the Pi's error message. */
export type WriteResult<T = unknown> = { readonly ok: true; readonly document: T } | FailedRequest;

export interface FailedRequest {
  readonly ok: false;
  readonly status: number;
  readonly detail: string;
  /** For refused changes: the wrong values. */
  readonly errors?: ProblemDocument["errors"];
}

class Refusal extends Error {
  constructor(readonly failure: FailedRequest) {
    super(failure.detail);
  }

  /** The signing code, which the commands share, reads this. */
  get status(): number {
    return this.failure.status;
  }
}

/** A failure that the page found by itself. The text is for the user. */
export function failure(detail: string): FailedRequest {
  return { ok: false, status: IMPOSSIBLE, detail };
}

/** Changes data of the office. If that needs an administrator, it asks to sign in first. */
export function change(changes: readonly Change[]): Promise<WriteResult> {
  return signingIn(() => changeIfAllowed(changes));
}

/** Like `change`, but it never asks to sign in. */
export async function changeIfAllowed(changes: readonly Change[]): Promise<WriteResult> {
  const body = JSON.stringify({ changes });
  const signed = await withSession((session, client) => client.change(session, changes));
  // On the office network, a link must not allow less than no link.
  if (signed.ok || isSignedIn() || !needsMore(signed)) return signed;
  return resultOf(fetchAs(undefined, "/v1/changes", { method: "POST", body }));
}

/** Calls a route. If that needs an administrator, it asks to sign in first. */
export function send(
  method: RequestOptions["method"],
  path: string,
  body?: unknown,
): Promise<WriteResult> {
  return signingIn(() => resultOf(signedFetch(path, optionsOf(method, body))));
}

type Client = typeof import("#api/client/access");
type Steps<T> = (session: Session, client: Client) => Promise<T>;

/** Runs steps of `api/client/access.ts`. It asks to sign in first if nobody has. */
export function administer<T>(steps: Steps<T>): Promise<WriteResult<T>> {
  return signingIn(() => withSession(steps));
}

type Edits = typeof import("#api/client/edits");

/** Like `administer`, with the functions that build a change on a signed value. */
export function withEdits<T>(
  steps: (session: Session, client: Client & Edits) => Promise<T>,
): Promise<WriteResult<T>> {
  return administer(async (session, client) =>
    steps(session, { ...client, ...(await import("#api/client/edits")) }),
  );
}

async function signingIn<T>(attempt: () => Promise<WriteResult<T>>): Promise<WriteResult<T>> {
  const result = await attempt();
  if (result.ok || isSignedIn() || !needsMore(result)) return result;
  await askToSignIn();
  return isSignedIn() ? attempt() : result;
}

function needsMore({ status }: FailedRequest): boolean {
  return status === UNKNOWN_KEY || status === NOT_ALLOWED;
}

export type Fetcher = (path: string, options: RequestOptions) => Promise<Response>;

/** The `send` of a session. Use it within `withSession`, which catches its refusals. */
export function senderOf(fetcher: Fetcher): Session["send"] {
  return async (method, path, body) => {
    const result = await resultOf(fetcher(path, optionsOf(method, body)));
    if (result.ok) return result.document;
    throw new Refusal(result);
  };
}

/** Runs steps with a key, by default this page's own. */
export async function withSession<T>(
  steps: Steps<T>,
  secret = ownKey.value?.secret,
  fetcher: Fetcher = signedFetch,
): Promise<WriteResult<T>> {
  const noKey = { ...failure(""), status: UNKNOWN_KEY };
  if (secret === undefined) return noKey;
  const send = senderOf(fetcher);
  try {
    const [client, key] = await Promise.all([import("#api/client/access"), keyOf(secret)]);
    const access = (await send("GET", ACCESS_PATH)) as AccessDocument;
    const office = ownKey.value?.office ?? access.office;
    if (key === undefined) return noKey;
    return { ok: true, document: await steps({ office: office as NodeId, key, send }, client) };
  } catch (error) {
    return error instanceof Refusal ? error.failure : failure((error as Error).message);
  }
}

/** Sends a request with this page's key. If the key no longer counts, it goes on without. */
export async function signedFetch(
  path: string,
  options: RequestOptions = { method: "GET" },
): Promise<Response> {
  const own = ownKey.value;
  const attempt = () => fetchAs(own?.secret, path, options);
  let reply = await attempt();
  // The challenge may have come from another Pi that answers to the office's name.
  if (own !== undefined && reply.status === UNKNOWN_KEY) reply = await attempt();
  if (own === undefined || reply.status !== UNKNOWN_KEY) return reply;
  dropKey(own);
  return signedFetch(path, options);
}

/** Sends a request with the key of a secret, or without any. */
export async function fetchAs(
  secret: string | undefined,
  path: string,
  { method, body, origin = "", accept, signal }: RequestOptions,
): Promise<Response> {
  const ending = signal ? { signal } : {};
  const headers = new Headers(body === undefined ? {} : { "content-type": "application/json" });
  if (accept !== undefined) headers.set("accept", accept);
  if (secret !== undefined) {
    const request = { method, target: path, body: body ?? "" };
    const access = piFetch(origin + ACCESS_PATH, ending);
    headers.set("authorization", `Bearer ${await bearer(secret, access, request)}`);
  }
  return piFetch(origin + path, { method, headers, body: body ?? null, ...ending });
}

/**
 * Reads a path at the page's own address, because the browser keeps cookies only for that. Other
 * requests may go to another address. If nobody answers there, it does without the cookie.
 */
export async function fetchWithCookie(path: string): Promise<WriteResult> {
  if (apiUrl(path) !== path) {
    const request = resultOf(
      fetchAs(ownKey.value?.secret, path, { method: "GET", origin: location.origin }),
    );
    const late = new Promise<undefined>((resolve) => setTimeout(resolve, OWN_ADDRESS_MS_MAX));
    const result = await Promise.race([request, late]);
    if (result?.ok) return result;
  }
  return resultOf(signedFetch(path));
}

/** The subprotocols that prove a key to the live socket of the Pi at `origin`. */
export async function liveProtocols(secret: string, origin: string, target: string) {
  const proof = await bearer(secret, fetch(origin + ACCESS_PATH), {
    method: "GET",
    target,
    body: "",
  });
  return ["watercooler.v1", `bearer.${proof}`];
}

async function bearer(
  secret: string,
  access: Promise<Response>,
  request: { readonly method: string; readonly target: string; readonly body: string },
): Promise<string> {
  const [{ bearerFor }, key, { challenge }] = await Promise.all([
    import("#api/client/bearer"),
    keyOf(secret),
    access.then((reply): Promise<AccessDocument> => reply.json()),
  ]);
  // The Pi refuses a link that was cut off like any other that it does not know.
  return key === undefined ? "incomplete" : bearerFor(key, challenge, request);
}

async function keyOf(secret: string) {
  return (await import("#api/client/keys")).keyOfSecret(secret);
}

function optionsOf(method: RequestOptions["method"], body: unknown): RequestOptions {
  return { method, ...(body !== undefined && { body: JSON.stringify(body) }) };
}

export async function resultOf(request: Promise<Response>): Promise<WriteResult> {
  try {
    const reply = await request;
    const text = await reply.text();
    const document: unknown = text === "" ? undefined : JSON.parse(text);
    if (reply.ok) return { ok: true, document };
    const { detail = "", errors } = (document ?? {}) as Partial<ProblemDocument>;
    return { ok: false, status: reply.status, detail, ...(errors && { errors }) };
  } catch {
    return { ok: false, status: NO_ANSWER, detail: "" };
  }
}

/** The message to show after a refused write. */
export function errorText(failed: FailedRequest, t: TFunction<"common">): string {
  if (failed.status === NO_ANSWER) return t("noAnswer");
  return needsMore(failed) && !isSignedIn() ? t("signInFirst") : failed.detail;
}

/** The document of a reply. Undefined if the Pi refused the request or did not answer. */
export async function documentOf<T>(request: Promise<Response>): Promise<T | undefined> {
  const result = await resultOf(request);
  return result.ok ? (result.document as T) : undefined;
}

/** The document at a path, as this page's key may see it. */
export function fetchDocument<T>(path: string): Promise<T | undefined> {
  return documentOf(signedFetch(path));
}
