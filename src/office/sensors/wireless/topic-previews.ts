// Listens to MQTT topics while someone fills in a sensor's form, so that the form can show the last
// message and the values in it. Nothing is stored.

import type { BrokerText, DeviceBroker } from "#base/device-broker";
import type { Fault } from "#base/problems/fault";
import { deviceFault, faultOfError } from "#base/problems/fault-error";
import { problemSentence } from "#base/problems/sentence";
import { fitToRange, isBooleanKind, unitOf } from "#base/readings/kind";
import { readCurrentLine } from "#base/readings/lines/current";
import { isHarmless } from "#base/readings/lines/parsed-line";
import type { LineOptions } from "#base/readings/lines/read-line";
import { MINUTE_MS } from "#base/time/time";
import type { DiscoveryDeps } from "#firmware-bridge/mqtt/discovery";
import { whyImpossible } from "#firmware-bridge/sensors/stages/plausibility";
import type { TopicPreviewDocument } from "../../devices/schemas.ts";

/**
 * The form polls for its preview, and we keep listening for this long after each request. That is
 * enough for a background tab, which only polls once a minute.
 */
const WATCH_MS = 2 * MINUTE_MS;
const TOPICS_MAX = 8;
const SHOWN_LENGTH_MAX = 2_000;

interface Watch {
  readonly broker: DeviceBroker;
  last?: BrokerText;
  /** Cancels the timer that ends this watch. */
  cancelEnd?: () => void;
}

export class TopicPreviews {
  /** The topic that was asked for most recently comes last. */
  private readonly watches = new Map<string, Watch>();
  private readonly deps: DiscoveryDeps;

  constructor(deps: DiscoveryDeps) {
    this.deps = deps;
  }

  /**
   * Starts or keeps listening to a topic, and returns its last message with the readings in it. The
   * preview includes a problem if the broker is unreachable, if the message can't be read, or if a
   * value is impossible.
   */
  async preview(topic: string, options: LineOptions): Promise<TopicPreviewDocument> {
    const watch = this.startOrExtendWatch(topic);
    const failure = await watch.broker.connect().then(() => undefined, faultOfError);
    if (failure !== undefined || watch.last === undefined) {
      return describeEmptyPreview(failure);
    }

    const { text, isRetained } = watch.last;
    const last = { message: text.slice(0, SHOWN_LENGTH_MAX), retained: isRetained };
    const { readings, errors } = readCurrentLine(text, options, this.deps.clock.wallMs());
    const values = readings.map(({ written: { kind }, value }) => ({
      kind,
      value: isBooleanKind(kind) ? value === 1 : (fitToRange(kind, value) ?? value),
      unit: unitOf(kind),
    }));
    const [impossible] = values.flatMap(
      (reading) => whyImpossible(reading.kind, Number(reading.value)) ?? [],
    );
    const error = errors.find((found) => readings.length === 0 || !isHarmless(found));
    const reason = error?.diagnosis ?? impossible;
    return { ...last, values, ...describeFault(reason ? deviceFault(reason) : undefined) };
  }

  stop(): void {
    for (const topic of this.watches.keys()) this.end(topic);
  }

  private startOrExtendWatch(topic: string): Watch {
    const watch = this.watches.get(topic) ?? this.subscribe(topic);
    watch.cancelEnd?.();
    watch.cancelEnd = this.deps.timers.set(WATCH_MS, () => this.end(topic));

    // Move the topic to the end of the map, and stop watching the oldest ones beyond the limit.
    this.watches.delete(topic);
    this.watches.set(topic, watch);
    for (const old of [...this.watches.keys()].slice(0, -TOPICS_MAX)) this.end(old);
    return watch;
  }

  private subscribe(topic: string): Watch {
    const topics = new Set([topic]);
    const watch: Watch = {
      broker: this.deps.openBroker({
        topics: () => topics,
        hear: (message) => {
          if (message?.topic === topic) watch.last = message;
        },
      }),
    };
    return watch;
  }

  private end(topic: string): void {
    const watch = this.watches.get(topic);
    watch?.cancelEnd?.();
    watch?.broker.close();
    this.watches.delete(topic);
  }
}

/** Returns the preview of a topic without a message, with the fault that explains it, if any. */
export function describeEmptyPreview(fault: Fault | undefined): TopicPreviewDocument {
  return { message: null, retained: false, values: [], ...describeFault(fault) };
}

function describeFault(fault: Fault | undefined) {
  return fault === undefined ? { problem: null } : { problem: problemSentence(fault, "en"), fault };
}
