// SPDX-License-Identifier: Apache-2.0
/** Tests publishers and consumers, in any test runner. See `aeron/sensors.md`. @packageDocumentation */

export { type SimulatedStreams, type StreamSimulationOptions, simulateStreams } from './testing/simulate-streams.ts';
