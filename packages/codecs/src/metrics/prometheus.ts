// SPDX-License-Identifier: Apache-2.0
/**
 * Exports counters as metrics of a Prometheus registry, with the interface of prom-client. Counters are only read when
 * the registry is scraped, and each driver is read once per scrape. Any number of drivers can share a registry: their
 * samples differ in their labels.
 */

import { AeronError } from '@aeron/core';
import { checkArgument, checkOptions, Expect, realTime, withFields } from '@aeron/core/internal';
import { COUNTER_FAMILIES, type CounterFamily, type CustomMetric, customFamilies } from './counter-families.ts';
import {
  type CounterFilter,
  type CounterLabels,
  type CounterSample,
  type CountersSource,
  readSamples,
} from './counter-samples.ts';

/** The part of prom-client's `Registry` that this package uses. */
export interface PrometheusRegistry {
  /** Adds a metric. */
  registerMetric(metric: never): void;
  /** Removes the metric with this name. */
  removeSingleMetric(name: string): void;
}

/** Options for naming, labelling and filtering the metrics. */
export interface MetricsOptions {
  /** Prefix of all metric names. Default `aeron`. */
  readonly prefix?: string;
  /** Labels for every sample, such as `{ driver: 'left' }`. Required if the registry has several drivers. */
  readonly labels?: CounterLabels;
  /** Selects the counters to export. Use it to limit cardinality, because each stream adds several counters. */
  readonly filter?: CounterFilter;
  /** Names for the metrics of the application's counters, by type id: `{ 1001: { name: 'orders_queue_depth' } }`. */
  readonly counters?: Readonly<Record<number, CustomMetric>>;
}

/** @throws AeronError INVALID_ARGUMENT. */
export function checkMetricsArguments(source: CountersSource, options: MetricsOptions): void {
  const directory = Expect.object('a DriverDirectory', 'readCounters');
  checkArgument('source', source, Expect.either(Expect.object('an Aeron client', 'countersReader'), directory));
  checkOptions('options', options, {
    prefix: Expect.text,
    labels: Expect.record,
    filter: Expect.function,
    counters: Expect.record,
  });
}

interface MetricValue {
  /** The sample's full name if it differs from the metric's name, as for a histogram's `_bucket` samples. */
  readonly metricName?: string;
  readonly value: number;
  readonly labels: CounterLabels;
}

/** The part of a metric that a registry reads. */
interface MetricObject {
  /** Mutable, because a registry in OpenMetrics mode may rename the metric. */
  name: string;
  readonly help: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly aggregator: 'sum';
  get(): Promise<Omit<MetricObject, 'get' | 'reset'> & { readonly values: readonly MetricValue[] }>;
  reset(): void;
}

/** One driver in a registry. */
interface RegisteredDriver {
  readonly labels: CounterLabels;
  /** Returns the family's samples in the current scrape. */
  samplesOf(family: CounterFamily): readonly CounterSample[];
}

/** A metric and the drivers that have samples for it. */
interface SharedMetric {
  readonly metric: MetricObject;
  readonly families: Map<RegisteredDriver, CounterFamily>;
}

const registries = new WeakMap<PrometheusRegistry, Map<string, SharedMetric>>();

/**
 * Adds the counters of a driver to a registry.
 *
 * @returns a function that removes the counters.
 * @throws AeronError INVALID_ARGUMENT when another driver in the registry has the same labels; the registry's error
 * when the registry already has other metrics with these names.
 */
export function registerPrometheusMetrics(
  registry: PrometheusRegistry,
  source: CountersSource,
  options: MetricsOptions = {},
): () => void {
  checkArgument('registry', registry, Expect.object('a Prometheus registry', 'registerMetric', 'removeSingleMetric'));
  checkMetricsArguments(source, options);
  const { prefix = 'aeron', labels = {}, filter, counters } = options;
  const metrics = registries.getOrInsertComputed(registry, () => new Map<string, SharedMetric>());
  const custom = customFamilies(counters);
  const driver: RegisteredDriver = { labels, samplesOf: cachedPerScrape(() => readSamples(source, custom, filter)) };
  const families = new Map(
    [...COUNTER_FAMILIES, ...custom.values()].map((each) => [prometheusName(each, prefix), each]),
  );
  requireUniqueLabels(metrics, families, labels);
  for (const [name, family] of families) {
    let shared = metrics.get(name);
    if (shared === undefined) {
      shared = sharedMetric(name, family);
      registry.registerMetric(shared.metric as never);
      metrics.set(name, shared);
    }
    shared.families.set(driver, family);
  }
  return () => {
    for (const name of families.keys()) {
      const shared = metrics.get(name);
      if (shared?.families.delete(driver) && shared.families.size === 0) {
        // The registry still knows the metric by its first name, even if it has renamed the metric since.
        registry.removeSingleMetric(name);
        metrics.delete(name);
      }
    }
  };
}

function requireUniqueLabels(
  metrics: ReadonlyMap<string, SharedMetric>,
  families: ReadonlyMap<string, CounterFamily>,
  labels: CounterLabels,
): void {
  const text = JSON.stringify(Object.entries(labels).sort());
  for (const name of families.keys()) {
    for (const driver of metrics.get(name)?.families.keys() ?? []) {
      if (JSON.stringify(Object.entries(driver.labels).sort()) === text) {
        const advice = "give each driver its own labels, such as { driver: 'left' }";
        throw new AeronError(
          'INVALID_ARGUMENT',
          withFields`the registry already has a driver with these labels: labels=${text}: ${advice}`,
        );
      }
    }
  }
}

/**
 * Reads the counters only once per scrape. A registry collects all metrics in one pass, so the first metric reads the
 * samples, and the other metrics reuse them.
 */
function cachedPerScrape(read: () => readonly CounterSample[]): RegisteredDriver['samplesOf'] {
  let current: Map<CounterFamily, CounterSample[]> | undefined;
  return (family) => {
    if (current === undefined) {
      current = Map.groupBy(read(), (sample) => sample.family);
      realTime.queueMicrotask(() => {
        current = undefined;
      });
    }
    return current.get(family) ?? [];
  };
}

function sharedMetric(metricName: string, { help, kind, isHistogram }: CounterFamily): SharedMetric {
  const families = new Map<RegisteredDriver, CounterFamily>();
  const metric: MetricObject = {
    name: metricName,
    help,
    type: isHistogram ? 'histogram' : kind === 'count' ? 'counter' : 'gauge',
    aggregator: 'sum',
    async get() {
      const { name, type, aggregator } = metric;
      const values = [...families].flatMap(([driver, family]) =>
        driver.samplesOf(family).map((sample) => ({
          ...(sample.suffix && { metricName: `${name}_${sample.suffix}` }),
          value: sample.value,
          labels: { ...sample.labels, ...driver.labels },
        })),
      );
      return { name, help, type, aggregator, values };
    },
    reset() {
      // No-op: the counters belong to the driver, so a registry can't reset them.
    },
  };
  return { metric, families };
}

/** Returns the metric's name in snake case. The name ends with the unit and, for a counter, with `_total`. */
export function prometheusName(
  { nameParts, fullName, unit, kind, isHistogram }: CounterFamily,
  prefix: string,
): string {
  if (fullName !== undefined) {
    return fullName;
  }
  const unitSuffix = unit === undefined || nameParts.includes(unit) ? [] : [unit];
  const totalSuffix = kind === 'count' && !isHistogram ? ['total'] : [];
  return [prefix, ...nameParts, ...unitSuffix, ...totalSuffix].join('_');
}
