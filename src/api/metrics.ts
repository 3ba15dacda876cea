// Formats metrics for Prometheus. This file is only loaded when metrics are first requested.

import { Counter, collectDefaultMetrics, Gauge, Registry } from "@prometheus-io/client";
import type { Metric } from "#base/service";
import { visibleLines } from "#base/text/visible-text";
import { MINUTE_MS } from "#base/time/time";

/** Prometheus' text format, version 0.0.4. */
export const METRICS_TYPE = Registry.PROMETHEUS_CONTENT_TYPE;

/**
 * The default metrics that we remove. promtool rejects gauges that end in `_total`, and statistics
 * about the event loop would need timers that wake an idle Pi many times a second.
 */
const OMITTED_METRICS =
  /^nodejs_(?:active_\w+_total|eventloop_(?:lag_\w+_seconds|utilization_\w+))$/;

const processRegistry = new Registry();
collectDefaultMetrics({
  register: processRegistry,
  eventLoopMonitoringPrecision: MINUTE_MS,
  eventLoopUtilizationTimeout: MINUTE_MS,
});
for (const { name } of processRegistry.getMetricsAsArray()) {
  if (OMITTED_METRICS.test(name)) processRegistry.removeSingleMetric(name);
}

/**
 * Returns these metrics and those of the Node.js process in Prometheus' text format. If two metrics
 * have the same name, only the first is used. Rejects if a counter is negative or infinite.
 */
export async function metricsText(metrics: readonly Metric[]): Promise<string> {
  const registry = new Registry();
  for (const { name, help, type, samples } of metrics) {
    if (samples.length === 0 || registry.getSingleMetric(name) !== undefined) continue;

    const labelNames = [...new Set(samples.flatMap(({ labels }) => Object.keys(labels)))];
    const options = { name, help, labelNames, registers: [registry] };
    const metric = type === "counter" ? new Counter(options) : new Gauge(options);
    for (const { labels, value } of samples) {
      if (metric instanceof Gauge) metric.set(labels, value);
      else metric.inc(labels, value);
    }
  }

  // Replace control characters, so that a label can't send them to the terminal of somebody who
  // uses curl. With "off", colour codes are replaced too.
  return visibleLines(await Registry.merge([registry, processRegistry]).metrics(), "off");
}
