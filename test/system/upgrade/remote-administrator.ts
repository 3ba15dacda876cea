// An administrator at another computer, whose secrets an updated Pi only accepts over HTTPS.

import assert from "node:assert/strict";
import { OLIVIA } from "../../support/administrator.ts";
import type { Host } from "../../support/lan.ts";
import { Device } from "../../support/lan-devices.ts";
import { OLD_PROGRAM } from "./older-office.ts";

export class RemoteAdministrator {
  private readonly laptop = new Device("laptop", "3c:22:fb:00:00:51");
  private readonly openSessions: string[] = [];

  constructor() {
    this.laptop.join("br0", ["10.77.0.51/24"]);
  }

  /** Starts a session that has to keep working on every Pi. */
  staySignedIn(pi: Host): void {
    this.openSessions.push(this.signIn(pi));
  }

  /** Checks that her password and all her open sessions work on this Pi. */
  assertAccess(pi: Host): void {
    const newSession = this.signIn(pi);
    for (const session of [newSession, ...this.openSessions]) {
      const { status, text } = this.send(pi, "GET", "/v1/tokens", undefined, session);
      assert.equal(status, "200", `pi-${pi.number}: ${text}`);
    }

    // Sign out, because too many sessions would displace the oldest one.
    this.send(pi, "DELETE", "/v1/sessions/current", undefined, newSession);
  }

  /** Checks that an updated Pi responds to her former way of signing in with the new address. */
  assertSentToHttps(pi: Host): void {
    const url = `http://${pi.address}:8080/v1/sessions`;
    const { status, text } = this.laptop.request("POST", url, OLIVIA);
    assert.equal(status, "403", text);
    assert.ok(text.includes(`https://${pi.address}:8080`), text);
  }

  private signIn(pi: Host): string {
    const { status, text } = this.send(pi, "POST", "/v1/sessions", OLIVIA);
    assert.equal(status, "201", `pi-${pi.number}: ${text}`);
    return JSON.parse(text).token;
  }

  /** An updated Pi must present the certificate that `Host.saveCertificate` has saved. */
  private send(pi: Host, method: string, path: string, body?: object, session?: string) {
    const headers = session === undefined ? [] : [`authorization: Bearer ${session}`];
    if (pi.program === OLD_PROGRAM) {
      return this.laptop.request(method, `http://${pi.address}:8080${path}`, body, ...headers);
    }
    return this.laptop.requestOverHttps(pi, method, path, body, ...headers);
  }
}
