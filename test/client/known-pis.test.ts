import assert from "node:assert/strict";
import test from "node:test";
import type { LiveMessage } from "#client/live-messages";
import { KnownPis } from "#client/node/known-pis";

const pi = (id: number, state = "online") => ({
  id: String(id),
  state,
  api: [`http://192.0.2.${id}:8080`],
});

function knowing(home: string, ...messages: readonly object[]): KnownPis {
  const pis = new KnownPis(home);
  for (const message of messages) pis.note(message as LiveMessage);
  return pis;
}

test("online Pis come first, and neither home nor a removed Pi is listed", () => {
  const pis = knowing(
    "https://192.0.2.1:8080",
    { type: "snapshot", nodes: [pi(1), pi(2, "offline"), pi(3), pi(4)] },
    { type: "change", gone: { nodes: ["4"] } },
    { type: "change", nodes: [{ id: "5", api: 5 }] },
  );
  assert.deepEqual(pis.origins(), ["http://192.0.2.3:8080", "http://192.0.2.2:8080"]);
});

test("a connection through localhost never leaves its tunnel", () => {
  const pis = knowing("http://localhost:8080", { type: "snapshot", nodes: [pi(1)] });
  assert.deepEqual(pis.origins(), []);
});

test("a certificate stops counting as soon as the office replaces it", () => {
  const presenting = (fingerprint: string) => ({ self: { certificate_sha256: fingerprint } });
  const pis = knowing("http://pi", presenting("old"), presenting("new"), presenting("new"));
  assert.deepEqual([pis.isOfficeCertificate("old"), pis.isWithdrawn("old")], [false, true]);
  assert.deepEqual([pis.isOfficeCertificate("new"), pis.isWithdrawn("new")], [true, false]);
});
