// SPDX-License-Identifier: Apache-2.0
/** Entry for tests: the simulated platform and seeded random numbers. */

export { Bottleneck } from './platform/sim/bottleneck.ts';
export { changesDisk } from './platform/sim/disk-faults.ts';
export type { UnsyncedOutcome } from './platform/sim/inode.ts';
export { MemoryPool } from './platform/sim/memory.ts';
export type { DatagramInFlight, LinkModel } from './platform/sim/network-model.ts';
export { SeededRandom } from './platform/sim/seeded-random.ts';
export type { SimulatedHost } from './platform/sim/simulated-host.ts';
export type { SimulatedPlatform } from './platform/sim/simulated-platform.ts';
export { SimulatedRouter } from './platform/sim/simulated-router.ts';
export { SimulatedWorld } from './platform/sim/simulated-world.ts';
export { invokeWithSyncLimit, outsideDutyCycle } from './platform/sim/sync-limit.ts';
export * from './testing/parse-properties.ts';
export { PolledAgent } from './testing/polled-agent.ts';
export * from './testing/test-logger.ts';
export { formatErrorForTrace, Timeline } from './testing/timeline.ts';
export { wakeDrivenPlatform } from './testing/woken-platform.ts';
