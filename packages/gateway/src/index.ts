// SPDX-License-Identifier: Apache-2.0
/**
 * The options of a member's gateway. `serve` of `@aeron/topics` and of `@aeron/cluster/typed` starts it.
 *
 * @packageDocumentation
 */

export type { GatewayOptions, IdentityProvider } from './plan/options.ts';
