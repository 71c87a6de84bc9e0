// SPDX-License-Identifier: Apache-2.0
/** A server that a job with default settings has started. */
import { text } from './arguments.ts';
import { respondByNats } from './everyday/nats-jobs.ts';
import { respond, serveEcho } from './everyday/our-jobs.ts';
import { serveState } from './paired/state-servers.ts';

const RESPONDERS = { ours: respond, typed: serveEcho, state: serveState, nats: respondByNats };

await RESPONDERS[text('system') as keyof typeof RESPONDERS]();
