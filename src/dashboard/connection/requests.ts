// Sends the dashboard's requests to the REST API, with the user's credential. Use `send` for a
// user's action, because it asks them to sign in if necessary, and `apiFetch` for a raw response.

import type { TFunction } from "i18next";
import type { ErrorResponse } from "#api/schemas";
import {
  askToSignIn,
  credential,
  isSignedIn,
  noteRefusal,
  type StoredToken,
} from "./credential.ts";
import { apiUrl, askedOrigin, officeAt, piFetch, wasOnline } from "./serving-pi.ts";

/** Used instead of an HTTP status when there was no response. */
export const NO_ANSWER = 0;
const UNAUTHORIZED = 401;
const NOT_ALLOWED = 403;
export const CHANGED_MEANWHILE = 412;
const UNPROCESSABLE = 422;
/** How long to wait for the page's own origin. A running Pi responds well within this time. */
const OWN_ADDRESS_MS_MAX = 4_000;

type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

export interface RequestOptions {
  readonly method?: Method;
  /** The request body, which is sent as JSON. */
  readonly body?: unknown;
  /** The origin of the Pi to ask. Defaults to the Pi that sends the live data. */
  readonly origin?: string;
  /** The media type for the Accept header. */
  readonly accept?: string;
  /** The `etag` of an earlier result. The Pi answers 412 if the resource has changed since. */
  readonly ifMatch?: string | undefined;
  /** Aborts the request. By default, it is aborted when the live socket closes. */
  readonly signal?: AbortSignal;
}

/** The result of a request. `document` is the parsed body, and `etag` the reply's ETag header. */
export type WriteResult<T = unknown> =
  { readonly ok: true; readonly document: T; readonly etag?: string } | FailedRequest;

export interface FailedRequest {
  readonly ok: false;
  readonly status: number;
  /** The Pi's error message. */
  readonly detail: string;
  /** The fields of the body that were wrong. */
  readonly errors?: ErrorResponse["errors"];
}

/** Settles when the latest `whileRenewing` has finished replacing the session. */
let renewal: Promise<unknown> | undefined;

/** Creates a failed result with the dashboard's own message, which is shown to the user. */
export function failure(detail: string): FailedRequest {
  return { ok: false, status: UNPROCESSABLE, detail };
}

/**
 * Calls a route, and never rejects. If the route needs an administrator and nobody is signed in,
 * it opens the sign-in dialog and repeats the request afterwards.
 */
export async function send<T = unknown>(
  method: Method,
  path: string,
  body?: unknown,
  options: Pick<RequestOptions, "ifMatch"> = {},
): Promise<WriteResult<T>> {
  const result = await sendIfAllowed<T>(method, path, body, options);
  if (result.ok || isSignedIn() || !lacksPermission(result)) return result;

  await askToSignIn();
  return isSignedIn() ? sendIfAllowed(method, path, body, options) : result;
}

/** Like `send`, but it never opens the sign-in dialog. */
export async function sendIfAllowed<T = unknown>(
  method: Method,
  path: string,
  body?: unknown,
  options: Pick<RequestOptions, "ifMatch"> = {},
): Promise<WriteResult<T>> {
  const request = { method, body, ...options };
  const result = await resultOf<T>(apiFetch(path, request));
  if (result.ok || credential.value?.kind !== "token" || !lacksPermission(result)) return result;

  // Retry without the token, so that a share link never allows less than a visitor may do.
  const asVisitor = await resultOf<T>(fetchAs(undefined, path, request));
  return asVisitor.ok || !lacksPermission(asVisitor) ? asVisitor : result;
}

function lacksPermission({ status }: FailedRequest): boolean {
  return status === UNAUTHORIZED || status === NOT_ALLOWED;
}

/**
 * Sends a request with the user's credential. If the Pi that sends the live data refuses that
 * credential, the dashboard stops using it and repeats the request. Rejects if there is no
 * response.
 */
export async function apiFetch(path: string, options: RequestOptions = {}): Promise<Response> {
  const current = credential.value;
  if (current === undefined) return fetchAs(undefined, path, options);

  const reply = await fetchIfTrusted(current, path, options);
  if (reply.status !== UNAUTHORIZED || options.origin !== undefined) return reply;

  await renewal;
  noteRefusal(current);
  return apiFetch(path, options);
}

/**
 * Runs steps that replace the session. Requests that are refused meanwhile wait for the new one.
 */
export async function whileRenewing(
  steps: (session: StoredToken) => Promise<WriteResult>,
): Promise<WriteResult> {
  if (credential.value === undefined) return { ok: false, status: UNAUTHORIZED, detail: "" };

  const result = steps(credential.value);
  renewal = result;
  return result;
}

/**
 * Sends a request that contains a token or a password. It only goes to a Pi that belongs to the
 * right office and was last seen online, because DHCP can give an offline Pi's address to another
 * machine.
 *
 * For a Pi of another office, it returns a 401 response without sending the request. Rejects if the
 * Pi wasn't last seen online, or doesn't respond.
 */
export async function fetchIfTrusted(
  { office, token }: { readonly office: string; readonly token?: string },
  path: string,
  options: RequestOptions = {},
): Promise<Response> {
  const origin = options.origin ?? askedOrigin();
  const actualOffice = wasOnline(origin) ? await officeAt(origin) : undefined;
  if (actualOffice === undefined) throw new Error(`No known Pi answers at ${origin}.`);
  if (actualOffice !== office) return new Response(null, { status: UNAUTHORIZED });

  return fetchAs(token, path, { ...options, origin });
}

function fetchAs(
  token: string | undefined,
  path: string,
  { method = "GET", body, origin = "", accept, ifMatch, signal }: RequestOptions,
): Promise<Response> {
  const headers = new Headers();
  if (body !== undefined) headers.set("content-type", "application/json");
  if (accept !== undefined) headers.set("accept", accept);
  if (ifMatch !== undefined) headers.set("if-match", ifMatch);
  if (token !== undefined) headers.set("authorization", `Bearer ${token}`);

  const text = body === undefined ? null : JSON.stringify(body);
  return piFetch(origin + path, { method, headers, body: text, ...(signal && { signal }) });
}

/**
 * Fetches a path from the page's own origin, even if other requests go to another Pi, because the
 * browser only has cookies for that origin. If this fails, it asks the other Pi without the cookie.
 */
export async function fetchWithCookie(path: string): Promise<WriteResult> {
  if (apiUrl(path) !== path) {
    const request = resultOf(apiFetch(path, { origin: location.origin }));
    const timeout = new Promise<undefined>((resolve) => setTimeout(resolve, OWN_ADDRESS_MS_MAX));
    const result = await Promise.race([request, timeout]);
    if (result?.ok) return result;
  }
  return resultOf(apiFetch(path));
}

/** Parses a response. Never rejects: a network error or invalid JSON has the status `NO_ANSWER`. */
export async function resultOf<T = unknown>(request: Promise<Response>): Promise<WriteResult<T>> {
  try {
    const reply = await request;
    const text = await reply.text();
    const document: unknown = text === "" ? undefined : JSON.parse(text);
    const etag = reply.headers.get("etag");
    if (reply.ok) return { ok: true, document: document as T, ...(etag !== null && { etag }) };

    const { detail = "", errors } = (document ?? {}) as Partial<ErrorResponse>;
    return { ok: false, status: reply.status, detail, ...(errors && { errors }) };
  } catch {
    return { ok: false, status: NO_ANSWER, detail: "" };
  }
}

/** Returns the message to show to the user for a failed request. */
export function errorText(failed: FailedRequest, t: TFunction<"common">): string {
  if (failed.status === NO_ANSWER) return t("noAnswer");
  if (failed.status === CHANGED_MEANWHILE) return t("changedMeanwhile");
  return lacksPermission(failed) && !isSignedIn() ? t("signInFirst") : failed.detail;
}

/** Returns a response's parsed body, or undefined if the Pi refused or didn't respond. */
export async function documentOf<T>(request: Promise<Response>): Promise<T | undefined> {
  const result = await resultOf<T>(request);
  return result.ok ? result.document : undefined;
}

/** Fetches a JSON document with the user's credential. Returns undefined if that fails. */
export function fetchDocument<T>(path: string): Promise<T | undefined> {
  return documentOf(apiFetch(path));
}
