// SPDX-License-Identifier: Apache-2.0
/**
 * The event log of the archive's conductor, and of clients with a persistent subscription. If the process has loaded
 * @aeron/agent, each thread finds the shared event buffer automatically. Otherwise all events stay disabled.
 */
import type { archiveEvents, EventSource } from '@aeron/codecs/internal';

export type ArchiveEvents = EventSource<(typeof archiveEvents)['rows']>;
