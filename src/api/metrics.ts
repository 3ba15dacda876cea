import { readdirSync } from "node:fs";
import { oncePer } from "../base/once-per.ts";
import type { Metric } from "../base/service.ts";
import { counter, gauge } from "../base/service.ts";
import { visibleLines } from "../base/text/visible-text.ts";

/** Prometheus' text format, version 0.0.4. */
export const METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/**
 * Metrics in Prometheus' text format. Of two metrics with the same name, only the first is used.
 */
export function metricsText(metrics: readonly Metric[]): string {
  const written = new Set<string>();
  const lines: string[] = [];
  for (const { name, help, type, samples } of metrics) {
    if (written.has(name) || samples.length === 0) continue;
    written.add(name);
    lines.push(`# HELP ${name} ${help.replace(/\\/g, "\\\\").replace(/\n/g, "\\n")}`);
    lines.push(`# TYPE ${name} ${type}`);
    for (const { labels, value } of samples) {
      lines.push(`${name}${labelText(labels)} ${numberText(value)}`);
    }
  }
  return `${lines.join("\n")}\n`;
}

const labelText = oncePer((labels: Readonly<Record<string, string>>) => {
  const pairs = Object.keys(labels).map((name) => `${name}="${escaped(labels[name] ?? "")}"`);
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
});

/** Most labels have only these characters. */
const PLAIN = /^[\w ./:-]*$/;

function escaped(value: string): string {
  if (PLAIN.test(value)) return value;
  return visibleLines(value, "off")
    .replace(/\\/g, "\\\\")
    .replace(/"/g, '\\"')
    .replace(/\n/g, "\\n");
}

function numberText(value: number): string {
  if (Number.isNaN(value)) return "NaN";
  if (Number.isFinite(value)) return String(value);
  return value > 0 ? "+Inf" : "-Inf";
}

const MICROSECONDS = 1e6;

export function processMetrics(): readonly Metric[] {
  const { user, system } = process.cpuUsage();
  const memory = process.memoryUsage();
  return [
    counter("process_cpu_seconds_total", "CPU time used.", (user + system) / MICROSECONDS),
    gauge("process_resident_memory_bytes", "Resident memory.", memory.rss),
    gauge("nodejs_heap_size_used_bytes", "JavaScript heap in use.", memory.heapUsed),
    gauge("nodejs_external_memory_bytes", "Memory outside the heap.", memory.external),
    gauge("process_uptime_seconds", "Time since the start.", process.uptime()),
    ...openFiles(),
  ];
}

function openFiles(): readonly Metric[] {
  try {
    const count = readdirSync("/proc/self/fd").length;
    return [gauge("process_open_fds", "Open file descriptors.", count)];
  } catch {
    return [];
  }
}
