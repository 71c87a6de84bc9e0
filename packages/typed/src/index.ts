// SPDX-License-Identifier: Apache-2.0
/**
 * Replicated services in plain TypeScript: typed calls that run exactly once, managed state, events and safe upgrades.
 * See the guide `typed/getting-started.md`.
 *
 * @packageDocumentation
 */

export { type Duration, type OpenOnce, openOnce, type Size } from '@aeron/core';
export type * from '@aeron/thin-client';
export { CALL_ERRORS, CallError, defineService, table } from '@aeron/thin-client';
export type { ClientOf, ServiceClient, SessionHolder, StandbyClient } from './client/open-client.ts';
export type { GatewayOptions, IdentityProvider } from './gateway/config/options.ts';
export { type ConnectOptions, connect, type KeyFileOptions, type StandbyConnectOptions } from './launcher/connect.ts';
export { type ServedMember, type ServeOptions, serve } from './launcher/serve.ts';
export type { MemberCredentials } from './service/announcer.ts';
export type { PatternCheckOptions } from './service/schema-patterns.ts';
export { createTypedService } from './service/typed-service.ts';
