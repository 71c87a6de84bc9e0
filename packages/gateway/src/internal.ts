// SPDX-License-Identifier: Apache-2.0
/** The entry point for sister packages. */

export { serveInputChecks } from './plan/input-checks.ts';
export type { GatewayOptions } from './plan/options.ts';
export { type GatewayPlan, planGateway } from './plan/plan.ts';
export type { RelayHost, Upstream, UpstreamListener } from './relay/ports.ts';
