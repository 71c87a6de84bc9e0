// SPDX-License-Identifier: Apache-2.0
/** The operations of an archive for its clients, grouped by subject. `request-table.ts` calls them. */
import type { ArchiveServices } from './archive-services.ts';
import { Integrity } from './integrity/integrity.ts';
import { Listings } from './listing/listings.ts';
import { DurableWaits } from './recording/durable-waits.ts';
import { Recordings } from './recording/recordings.ts';
import { ReplayTokens } from './replay/replay-tokens.ts';
import { Replays } from './replay/replays.ts';
import { Replications } from './replication/replications.ts';
import { Deletions } from './segments/deletions.ts';
import { Segments } from './segments/segments.ts';

export interface ServerOperations {
  readonly services: ArchiveServices;
  readonly recordings: Recordings;
  readonly durableWaits: DurableWaits;
  readonly integrity: Integrity;
  readonly replays: Replays;
  readonly replayTokens: ReplayTokens;
  readonly replications: Replications;
  readonly listings: Listings;
  readonly segments: Segments;
}

export function createOperations(services: ArchiveServices): ServerOperations {
  const { platform, config } = services;
  const deletions = new Deletions(services);
  const recordings = new Recordings(services, deletions);
  const integrity = new Integrity(services, recordings);
  const replays = new Replays(services, recordings, integrity);
  return Object.freeze({
    services,
    recordings,
    durableWaits: new DurableWaits(services, recordings),
    integrity,
    replays,
    replayTokens: new ReplayTokens(platform, config.connectTimeoutNs),
    replications: new Replications(services, recordings),
    listings: new Listings(services, recordings),
    segments: new Segments(services, { recordings, replays, deletions }),
  });
}
