// SPDX-License-Identifier: Apache-2.0
/** Converts counters to metrics, for `@aeron/client/metrics` and the health endpoint. Not a public API. */
export * from './metrics/counter-families.ts';
export * from './metrics/counter-samples.ts';
export * from './metrics/prometheus.ts';
