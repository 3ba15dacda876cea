// The settings, errors and address lookup that smart plugs and other Wi-Fi devices share.

import * as v from "valibot";
import { parseMac } from "#base/mac";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import { FaultError, settingFault } from "#base/problems/fault-error";
import type { Switched } from "#base/readings/actuator";
import { MINUTE_MS, type Millis } from "#base/time/time";
import type { ActuatorDeps } from "./driver.ts";

/** The settings for connecting to a device on the local network. */
export interface LanConfig {
  /** The host name or IP address, followed by the port unless that is the default. */
  readonly address: string;
  readonly mac?: string;
  readonly username?: string;
  readonly password?: string | undefined;
}
export type LanDeps = Pick<ActuatorDeps, "clock" | "timers" | "addressOf" | "request">;

export interface PlugConfig extends LanConfig {
  /** The index of the relay, starting at 0. */
  readonly channel: number;
  readonly username: string;
  readonly safe: Switched;
}

/** Validates and normalises a MAC address in a device's response. */
export const reportedMac = v.pipe(v.string(), v.transform(parseMac), v.string());

/** The wait after a rejected login. A Shelly locks everyone out after many wrong passwords. */
const LOGIN_PAUSE_MS = MINUTE_MS;
const WRONG_PASSWORD = settingFault("device-password-wrong");

/**
 * Finds a plug by its MAC address before each request, because the router can give its IP address
 * to another device at any time. If no MAC address is configured, we remember that of the first
 * plug that responds.
 */
export class PlugFinder {
  /** The address at which the plug last responded. */
  address: string;
  private mac: string | undefined;
  private loginPauseEndsMs: Millis = 0;
  private readonly config: LanConfig;
  private readonly deps: LanDeps;

  constructor(config: LanConfig, deps: LanDeps) {
    this.config = config;
    this.deps = deps;
    this.address = config.address;
    this.mac = parseMac(config.mac ?? "");
  }

  /** The address at which the Pis last saw the plug's MAC address, if they have seen it. */
  get seenAt(): string | undefined {
    return this.mac && this.deps.addressOf?.(this.mac);
  }

  /**
   * Calls `identify` with the last working address, and returns the result if its MAC address is
   * correct. Otherwise, tries one alternative, which is `seenAt` or the configured address. If both
   * attempts fail, rejects with the first error.
   */
  async find<T extends { mac: string }>(identify: (address: string) => Promise<T>): Promise<T> {
    if (this.deps.clock.monotonicMs() < this.loginPauseEndsMs) throw new FaultError(WRONG_PASSWORD);

    const tryAt = async (address: string) => {
      const found = await identify(address);
      this.mac ??= found.mac;
      if (found.mac !== this.mac) throw addressTakenError(address);

      this.address = address;
      this.loginPauseEndsMs = 0;
      return found;
    };

    return tryAt(this.address).catch((error) => {
      const alternative = [this.seenAt, this.config.address].find(
        (address) => address && address !== this.address,
      );
      return alternative
        ? tryAt(alternative).catch(() => Promise.reject(error))
        : Promise.reject(error);
    });
  }

  /** Throws a "wrong password" fault, and stops `find` from contacting the plug for a minute. */
  loginRefused(): never {
    this.loginPauseEndsMs = this.deps.clock.monotonicMs() + LOGIN_PAUSE_MS;
    throw new FaultError(WRONG_PASSWORD);
  }
}

/** Returns the error for an IP address that now belongs to a different device. */
export function addressTakenError(address: string): Error {
  return new FaultError(settingFault("device-address-taken", { address }));
}

export function missingRelayError(channel: number): Error {
  return new DiagnosisError(diagnose("plug-no-relay", { channel }));
}
