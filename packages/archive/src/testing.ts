// SPDX-License-Identifier: Apache-2.0
/** Tests code that publishes, subscribes or replays, in any test runner. See `aeron/sensors.md`. @packageDocumentation */

export { type SimulatedStreams, type StreamSimulationOptions, simulateStreams } from './testing/simulate-streams.ts';
