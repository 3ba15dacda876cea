// Connects a driver to one discovered MQTT device, to read its reports and send it commands.
//
// A channel is one value of the device, and its `role` says what the value means, such as "relay"
// or "setpoint". A channel's `command` is the topic that sets the value. A report is the last value
// that was received on a channel.

import { type Fault, fault } from "#base/problems/fault";
import { FaultError } from "#base/problems/fault-error";
import { pause } from "#base/time/deadline";
import { type Millis, SECOND_MS } from "#base/time/time";
import { type DiscoveryDeps, type DiscoveryFollower, MqttDiscovery } from "./discovery.ts";
import type { Channel } from "./discovery-message.ts";
import type { ChannelReport, MqttDevice } from "./mqtt-device.ts";

/**
 * How long to wait for a device's announcement, and again for its report. Both waits must fit into
 * the 8 s that the control feature allows for a call.
 */
const WAIT_MS = 3 * SECOND_MS;
const POLL_MS = 100;
/** The minimum time between state requests, because each one uses Zigbee airtime. */
const ASK_AGAIN_MS = 30 * SECOND_MS;
/** Matches the end of a command topic, such as `/set` or `/set/system_mode`. */
const SET_SUFFIX = /\/set(?:\/\w+)?$/;
const NOT_ANNOUNCED = fault("device-unannounced");

/** Finds the device by its id, so the link keeps working if the device's topics change. */
export class DiscoveredLink {
  private readonly discovery: MqttDiscovery;
  private readonly follower: DiscoveryFollower;
  /** When the last command or state request was sent, for each role. */
  private readonly askedMs = new Map<Channel["role"], Millis>();
  private readonly deps: DiscoveryDeps;
  private readonly id: string;

  constructor(deps: DiscoveryDeps, id: string, events: Omit<DiscoveryFollower, "id"> = {}) {
    this.deps = deps;
    this.id = id;
    this.follower = { ...events, id };
    this.discovery = MqttDiscovery.follow(deps, this.follower);
  }

  get device(): MqttDevice | undefined {
    return this.discovery.devices.get(this.id);
  }

  /** Why the device can't be used now. */
  get fault(): Fault | undefined {
    const { device } = this;
    if (this.discovery.failure !== undefined) return this.discovery.failure;
    if (device === undefined) return NOT_ANNOUNCED;
    return device.isOffline ? fault("device-offline") : undefined;
  }

  /**
   * Returns a channel once its topics are subscribed. Rejects with `fault` if it is unavailable.
   */
  async channel(role: Channel["role"], entity: string): Promise<Channel> {
    const find = () => this.device?.withRole(role).find((candidate) => candidate.entity === entity);
    await this.waitUntil(() => find() ?? this.discovery.failure);
    await this.discovery.connect();

    const channel = find();
    const problem = this.fault;
    if (channel === undefined || problem !== undefined)
      throw new FaultError(problem ?? NOT_ANNOUNCED);
    return channel;
  }

  /** Sends a command to a channel. Call `report` to confirm that it took effect. */
  async command({ role, command }: Channel, text: string): Promise<void> {
    this.askedMs.set(role, this.deps.clock.monotonicMs());
    if (command !== undefined) await this.discovery.publish(command, text);
  }

  /**
   * Returns the device's last report, or undefined if there is no usable one. Most devices retain
   * their state on the broker. Zigbee2MQTT may not, so we request a new report if the last one is
   * older than `maxAgeMs` or than the last command.
   */
  async report(channel: Channel, maxAgeMs: Millis): Promise<ChannelReport | undefined> {
    const nowMs = this.deps.clock.monotonicMs();
    const lastReport = () => this.device?.reports.get(channel);
    const askedMs = () => this.askedMsOf(channel);
    // `isOld` marks a retained or cached value, whose age is unknown.
    const isFresh = (report = lastReport()) =>
      report?.isOld === false && report.atMs >= Math.max(askedMs(), nowMs - maxAgeMs);
    const canAsk = this.canAsk(channel);

    if (!isFresh()) await this.ask(channel);

    // If a request or command has just been sent, give the device time to answer.
    if (nowMs - askedMs() < WAIT_MS) await this.waitUntil(isFresh);

    // A device that we can ask must have a fresh report. For any other, the last report will do.
    return canAsk && !isFresh() ? undefined : lastReport();
  }

  /** Requests a Zigbee channel's state, unless a request or command was sent recently. */
  async ask(channel: Channel): Promise<void> {
    const { command = "", path = [] } = channel;
    const isDue = this.deps.clock.monotonicMs() - this.askedMsOf(channel) >= ASK_AGAIN_MS;
    if (!isDue || !this.canAsk(channel)) return;

    // For example, send `{"state":""}` to `zigbee2mqtt/heater/get`.
    const question = JSON.stringify({ [path[0] ?? "state"]: "" });
    await this.command({ ...channel, command: command.replace(SET_SUFFIX, "/get") }, question);
  }

  /** Asks Zigbee2MQTT to retain the state of a leak or contact sensor, unless it does already. */
  requestRetain(): void {
    const option = this.device?.retainOption;
    if (option === undefined || this.discovery.failure !== undefined) return;

    const config = this.discovery.bridgeConfigs.get(option.infoTopic);
    const request = option.takeRequest(config, this.deps.clock.monotonicMs());
    // A failure needs no handling, because the request is repeated until it has taken effect.
    if (request) this.discovery.publish(request.topic, request.text).catch(() => {});
  }

  close(): void {
    this.discovery.leave(this.follower);
  }

  private canAsk({ command = "" }: Channel): boolean {
    return this.device?.isZigbee === true && SET_SUFFIX.test(command);
  }

  private askedMsOf({ role }: Channel): Millis {
    return this.askedMs.get(role) ?? Number.NEGATIVE_INFINITY;
  }

  /** Waits until the condition is truthy. After `WAIT_MS`, it resolves anyway. */
  private async waitUntil(condition: () => unknown): Promise<void> {
    const { clock, timers } = this.deps;
    const endMs = clock.monotonicMs() + WAIT_MS;
    while (!condition() && clock.monotonicMs() < endMs) await pause(timers, POLL_MS);
  }
}
