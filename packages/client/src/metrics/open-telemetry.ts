// SPDX-License-Identifier: Apache-2.0
/**
 * Exports counters as observable instruments of an OpenTelemetry meter. The SDK calls one callback for all of them, so
 * the counters are read once per collection.
 */

import type { MetricsOptions } from '@aeron/codecs/internal-metrics';
import {
  COUNTER_FAMILIES,
  type CounterFamily,
  type CounterLabels,
  type CountersSource,
  checkMetricsArguments,
  customFamilies,
  readSamples,
} from '@aeron/codecs/internal-metrics';
import { checkArgument, Expect } from '@aeron/core/internal';
import { forgetSeries } from './forget-series.ts';

interface InstrumentOptions {
  readonly description: string;
  readonly unit?: string;
}

/** The subset of OpenTelemetry's `BatchObservableResult` that this exporter uses. */
export interface BatchResult {
  observe(instrument: never, value: number, attributes?: CounterLabels): void;
}

/** A callback that the OpenTelemetry SDK calls each time it collects metrics. */
export type BatchCallback = (result: BatchResult) => void;

/** The subset of OpenTelemetry's `Meter` that this exporter uses. */
export interface OpenTelemetryMeter {
  /** Creates an instrument for a value that only increases. */
  createObservableCounter(name: string, options: InstrumentOptions): unknown;
  /** Creates an instrument for a value that can also decrease. */
  createObservableGauge(name: string, options: InstrumentOptions): unknown;
  /** Adds a callback that observes the values of all these instruments. */
  addBatchObservableCallback(callback: BatchCallback, instruments: unknown[]): void;
  /** Removes the callback. */
  removeBatchObservableCallback(callback: BatchCallback, instruments: unknown[]): void;
}

interface Series {
  readonly instrument: unknown;
  readonly attributes: CounterLabels;
}

/** Units in UCUM notation, as OpenTelemetry requires. */
const UNITS = { bytes: 'By', seconds: 's' } as const;

/**
 * Exports the counters of a driver through a meter.
 *
 * @returns a function that stops the export, and removes its series.
 */
export function observeOpenTelemetryMetrics(
  meter: OpenTelemetryMeter,
  source: CountersSource,
  options: MetricsOptions = {},
): () => void {
  checkArgument('meter', meter, Expect.object('an OpenTelemetry meter', 'addBatchObservableCallback'));
  checkMetricsArguments(source, options);
  const { prefix = 'aeron', labels = {}, filter, counters } = options;
  const customCounterFamilies = customFamilies(counters);
  const commonAttributes = attributesOf(labels);
  const instruments = new Map(
    [...COUNTER_FAMILIES, ...customCounterFamilies.values()].map((family) => [
      family,
      createInstruments(meter, family, prefix),
    ]),
  );
  let observed = new Map<string, Series>();
  const replaceObserved = (current: Map<string, Series>): void => {
    for (const [key, { instrument, attributes }] of observed) {
      if (!current.has(key)) {
        forgetSeries(instrument, attributes);
      }
    }
    observed = current;
  };
  const observe: BatchCallback = (result) => {
    const current = new Map<string, Series>();
    for (const sample of readSamples(source, customCounterFamilies, filter)) {
      const attributes = { ...attributesOf(sample.labels), ...commonAttributes };
      const instrument = instruments.get(sample.family)?.[sample.suffix ?? 'value'];
      result.observe(instrument as never, sample.value, attributes);
      current.set(JSON.stringify([sample.family.nameParts, sample.suffix, sample.labels]), { instrument, attributes });
    }
    replaceObserved(current);
  };
  const allInstruments = [...instruments.values()].flatMap(Object.values);
  meter.addBatchObservableCallback(observe, allInstruments);
  return () => {
    meter.removeBatchObservableCallback(observe, allInstruments);
    replaceObserved(new Map());
  };
}

/** OpenTelemetry has no observable histogram, so a histogram becomes three counters, as in Prometheus. */
function createInstruments(meter: OpenTelemetryMeter, family: CounterFamily, prefix: string): Record<string, unknown> {
  const { nameParts, fullName, kind, unit, help } = family;
  const name = fullName ?? `${prefix}.${nameParts.join('_')}`;
  const options = { description: help, ...(unit === undefined ? {} : { unit: UNITS[unit] }) };
  if (family.isHistogram) {
    return {
      bucket: meter.createObservableCounter(`${name}.bucket`, { description: help }),
      sum: meter.createObservableCounter(`${name}.sum`, options),
      count: meter.createObservableCounter(`${name}.count`, { description: help }),
    };
  }
  return {
    value: kind === 'count' ? meter.createObservableCounter(name, options) : meter.createObservableGauge(name, options),
  };
}

/** Converts labels to attributes. Names get the prefix `aeron.`, because all libraries share one namespace. */
function attributesOf(labels: CounterLabels): CounterLabels {
  return Object.fromEntries(Object.entries(labels).map(([name, value]) => [`aeron.${name}`, value]));
}
