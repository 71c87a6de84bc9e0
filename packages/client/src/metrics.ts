// SPDX-License-Identifier: Apache-2.0
/** Entry point `@aeron/client/metrics`: the counters of a driver as metrics for Prometheus or OpenTelemetry. */
export type {
  CounterFilter,
  CounterLabels,
  CounterSample,
  CountersSource,
  CustomMetric,
  MetricUnit,
} from '@aeron/codecs/internal-metrics';
export {
  type MetricsOptions,
  type PrometheusRegistry,
  registerPrometheusMetrics,
} from '@aeron/codecs/internal-metrics';
export { type OpenTelemetryMeter, observeOpenTelemetryMetrics } from './metrics/open-telemetry.ts';
