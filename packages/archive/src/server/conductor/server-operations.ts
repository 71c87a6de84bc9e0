// SPDX-License-Identifier: Apache-2.0
/** The operations of an archive for its clients, grouped by subject. `request-table.ts` calls them. */
import { PeerQuotas } from '@aeron/codecs/internal';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import { Deletions } from '../recording/deletions.ts';
import { IntegrityChecker } from '../recording/integrity-checker.ts';
import { Listings } from '../recording/listings.ts';
import { PositionWaits } from '../recording/position-waits.ts';
import { Recordings } from '../recording/recordings.ts';
import { ReplayTokens } from '../replay/replay-tokens.ts';
import { Replays } from '../replay/replays.ts';
import { Replications } from '../replication/replications.ts';
import { SegmentTimes } from './segment-times.ts';
import { Segments } from './segments.ts';
import { SharedFiles } from './shared-files.ts';

export interface ServerOperations {
  readonly dependencies: ConductorDependencies;
  readonly recordings: Recordings;
  readonly positionWaits: PositionWaits;
  readonly integrity: IntegrityChecker;
  readonly replays: Replays;
  readonly replayTokens: ReplayTokens;
  readonly replications: Replications;
  readonly listings: Listings;
  readonly segments: Segments;
  readonly segmentTimes: SegmentTimes;
  readonly sharedFiles: SharedFiles;
}

export function createOperations(dependencies: ConductorDependencies): ServerOperations {
  const { platform, config } = dependencies;
  const deletions = new Deletions(dependencies);
  const recordings = new Recordings(dependencies, deletions);
  const integrity = new IntegrityChecker(dependencies, recordings);
  const replays = new Replays(dependencies, recordings, integrity);
  const tokenQuotas = new PeerQuotas('REPLAY_TOKENS', dependencies.counters.limits.REPLAY_TOKENS);
  return Object.freeze({
    dependencies,
    recordings,
    positionWaits: new PositionWaits(dependencies, recordings),
    integrity,
    replays,
    replayTokens: new ReplayTokens(platform, config.connectTimeoutNs, tokenQuotas),
    replications: new Replications(dependencies, recordings),
    listings: new Listings(dependencies, recordings),
    segments: new Segments(dependencies, { recordings, replays, deletions }),
    sharedFiles: new SharedFiles(platform),
    segmentTimes: new SegmentTimes(dependencies.store, platform.clock),
  });
}
