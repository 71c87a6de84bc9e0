// SPDX-License-Identifier: Apache-2.0
/**
 * Tests a typed service on a simulated cluster, in any test runner. It builds on the test kit `@aeron/cluster/testing`.
 * See the guide `typed/services.md`.
 *
 * @packageDocumentation
 */

export { type ServiceSimulation, type ServiceSimulationOptions, simulateService } from './testing/simulate-service.ts';
