// The driver for the `http` platform, for devices that have one URL for on and another for off.

import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type { Switched } from "#base/readings/actuator";
import { hasSeconds } from "#base/readings/fail-safe";
import type { Millis } from "#base/time/time";
import { askDevice } from "./device-request.ts";
import { type ActuatorDeps, type ActuatorDriver, withSeconds } from "./driver.ts";
import { withPassword } from "./url-password.ts";

interface UrlActuatorConfig {
  readonly on_url: string;
  readonly off_url: string;
  readonly password?: string;
  /** Text that every response must contain. Otherwise, the request counts as failed. */
  readonly expect?: string;
  /** The state that the device should be in when no Pi controls it. */
  readonly safe: Switched;
}

export class UrlActuator implements ActuatorDriver {
  readonly hasTimer: boolean;
  private readonly config: UrlActuatorConfig;
  private readonly deps: Pick<ActuatorDeps, "request">;

  constructor(config: UrlActuatorConfig, deps: Pick<ActuatorDeps, "request"> = {}) {
    this.config = config;
    this.deps = deps;
    const { safe, on_url, off_url } = config;

    // A URL such as `/on?timer={seconds}` makes the device switch back by itself. That only counts
    // as a timer if it returns the device to its safe state, so check the URL for the other state.
    this.hasTimer = hasSeconds(safe === "off" ? on_url : off_url);
  }

  /** Requests the URL for a state. `forMs` fills in its `{seconds}` placeholder, if it has one. */
  async switch(state: Switched, forMs: Millis): Promise<void> {
    const { on_url, off_url, password, safe } = this.config;
    const command = withSeconds(state === "on" ? on_url : off_url, { state, safe, forMs });
    const url = withPassword(command, password);
    const { status, body } = await askDevice({ url }, this.deps);

    const { host } = new URL(url);
    if (status < 200 || status >= 300) {
      throw new DiagnosisError(
        diagnose(state === "on" ? "http-on-failed" : "http-off-failed", { host, status }),
      );
    }

    const { expect = "" } = this.config;
    if (!body.includes(expect))
      throw new DiagnosisError(diagnose("http-text-missing", { host, text: expect }));
  }

  async close(): Promise<void> {}
}
