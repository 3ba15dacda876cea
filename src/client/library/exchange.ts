// Sends one HTTP request over an open connection to a Pi, and reads the response.

import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import { tryOrUndefined } from "#base/result";
import type { PiConnection } from "../node/live-socket.ts";
import type { Method } from "./office.ts";

export interface Exchange {
  readonly method: Method;
  readonly path: string;
  readonly json: string | undefined;
}

export interface Reply {
  readonly status: number;
  readonly body: unknown;
}

export async function exchange(
  origin: string,
  { socket, headers }: PiConnection,
  { method, path, json }: Exchange,
  signal: AbortSignal,
): Promise<Reply> {
  const { pathname, search } = new URL(origin + path);
  const bodyHeaders = json !== undefined && {
    "content-type": "application/json",
    "content-length": Buffer.byteLength(json),
  };
  const options = {
    createConnection: () => socket,
    signal,
    method,
    path: pathname + search,
    headers: { ...headers, accept: "application/json", ...bodyHeaders },
  };

  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(options, resolve).on("error", reject).end(json);
    });
    return { status: response.statusCode ?? 0, body: await readBody(response) };
  } finally {
    socket.destroy();
  }
}

async function readBody(response: IncomingMessage): Promise<unknown> {
  const body = await text(response);
  if (body === "") return undefined;
  if (!response.headers["content-type"]?.includes("json")) return body;
  return tryOrUndefined(() => JSON.parse(body)) ?? body;
}
