// SPDX-License-Identifier: Apache-2.0
/** Counters as metrics, for `@aeron/client/metrics` and for the health endpoint. Not for applications. */
export * from './metrics/counter-families.ts';
export * from './metrics/counter-samples.ts';
export * from './metrics/prometheus.ts';
