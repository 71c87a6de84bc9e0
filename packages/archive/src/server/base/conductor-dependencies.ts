// SPDX-License-Identifier: Apache-2.0
/** Services that all parts of the archive's conductor share. Created once, when the archive starts. */

import type { Aeron } from '@aeron/client';
import type { PeerWarner } from '@aeron/client/internal';
import type { Authenticator, AuthorisationService } from '@aeron/client/low-level';
import type { ErrorHandler } from '@aeron/core';
import type { AgentOutbox, ComponentLogger, MarkFile, Platform } from '@aeron/core/internal';
import type { ArchiveEvents } from '../../common/archive-events.ts';
import type { ArchiveConfig } from '../../config/archive-config.ts';
import type { RecorderCommand } from '../../recorder/recorder-commands.ts';
import type { ReplayerCommand } from '../../replayer/replayer-commands.ts';
import type { Catalog } from '../../storage/catalog.ts';
import type { SegmentStore } from '../../storage/segment-store.ts';
import type { DiskLimit } from '../rules/disk-limit-rules.ts';
import type { Durability } from './durability.ts';
import type { PendingChanges } from './pending-changes.ts';
import type { RecordingEvents } from './recording-events.ts';
import type { ServerCounters } from './server-counters.ts';
import type { Sessions } from './sessions.ts';

export interface ConductorDependencies {
  readonly config: ArchiveConfig;
  readonly platform: Platform;
  readonly archiveId: bigint;
  /** The Aeron client, whose agent the conductor invokes. */
  readonly aeron: Aeron;
  readonly counters: ServerCounters;
  readonly markFile: MarkFile;
  readonly catalog: Catalog;
  readonly store: SegmentStore;
  readonly diskLimits: readonly DiskLimit[];
  readonly durability: Durability;
  /** Whether frames are recorded with a checksum that only the application can verify. */
  readonly hasCustomChecksum: boolean;
  /** Logs a one-time warning about user-set settings that weaken the durability of a cluster. */
  readonly warnWeakSettings: () => void;
  readonly pendingChanges: PendingChanges;
  readonly recorder: AgentOutbox<RecorderCommand>;
  readonly replayer: AgentOutbox<ReplayerCommand>;
  readonly authenticator: Authenticator;
  readonly authorisationService: AuthorisationService;
  readonly sessions: Sessions;
  /** Undefined unless recording events are enabled. */
  readonly recordingEvents: RecordingEvents | undefined;
  readonly events: ArchiveEvents;
  /** Generates the ids of control sessions and replications. */
  readonly nextSessionId: () => number;
  /** Receives errors that can't be reported to a client, and those that operators must know about. */
  readonly onError: ErrorHandler;
  /** Like `onError`, but rate limited per client, for errors that a client can trigger. */
  readonly warn: PeerWarner;
  readonly logger: ComponentLogger;
}
