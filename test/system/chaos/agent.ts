// Sends HTTP requests to a node from inside its network namespace. It needs an IPC channel.
import { request } from "node:http";

export interface Question {
  readonly id: number;
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  readonly path: string;
  readonly body: string | undefined;
  readonly limitMs: number;
  /** The admin token for requests that change something, and for reading people's hosts. */
  readonly token: string;
}

/** Status 0 means that there was no answer. */
export interface Reply {
  readonly id: number;
  readonly status: number;
  readonly text: string;
}

function answer({ id, method, path, body, limitMs, token }: Question): void {
  let isDone = false;
  const reply = (status: number, text: string) => {
    if (isDone) return;
    isDone = true;
    process.send?.({ id, status, text } satisfies Reply);
  };
  const authorization = `Bearer ${token}`;
  const readHeaders = path === "/v1/people" ? { authorization } : {};
  const writeHeaders = { "content-type": "application/json", authorization };
  const headers = method === "GET" ? readHeaders : writeHeaders;
  const options = { host: "127.0.0.1", port: 8080, method, path, headers, agent: false };
  const asked = request(options, (response) => {
    let text = "";
    response.setEncoding("utf8");
    response.on("data", (chunk: string) => {
      text += chunk;
    });
    response.on("end", () => reply(response.statusCode ?? 0, text));
    response.on("error", () => reply(0, ""));
  });
  asked.on("error", () => reply(0, ""));
  setTimeout(() => {
    reply(0, "");
    asked.destroy();
  }, limitMs).unref();
  asked.end(body);
}

process.on("message", answer);
process.on("disconnect", () => process.exit(0));
