// SPDX-License-Identifier: Apache-2.0
/** Compares recording.log with the content of the recordings that it names. Each file may be intact by itself. */

import { openReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { FragmentHandler } from '@aeron/client';
import { CLUSTER_SCHEMA, NewLeadershipTermEventFlyweight } from '@aeron/codecs/cluster';
import { alignFrame, DATA_HEADER_BEGIN_FLAG, DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type Task, until } from '@aeron/core/internal';
import type { LogTerm } from '../../consensus/log-terms.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

const FRAGMENT_LIMIT = 16_384;
const TERM_EVENT_LENGTH = alignFrame(DATA_HEADER_BLOCK_LENGTH + NewLeadershipTermEventFlyweight.computeLength());

interface Range {
  readonly recordingId: number;
  readonly startPosition: number;
  readonly stopPosition: number;
}

export interface Marker {
  readonly typeId: number;
  readonly logPosition: number;
}

/** @returns undefined if the recording does not begin with a snapshot marker. */
export function* firstMarker(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  range: Range,
): Task<Marker | undefined> {
  let marker: Marker | undefined;
  yield* read(dependencies, archive, range, (position) => position > range.startPosition, {
    SnapshotMarker: ({ typeId, logPosition }) => {
      marker ??= { typeId, logPosition };
    },
  });
  return marker;
}

/** @returns the last term that begins in this range of the log. */
export function* lastLoggedTerm(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  range: Range,
): Task<LogTerm | undefined> {
  let term: LogTerm | undefined;
  yield* read(dependencies, archive, range, () => false, {
    NewLeadershipTermEvent: ({ leadershipTermId, termBaseLogPosition }) => {
      term = { leadershipTermId, termBaseLogPosition };
    },
  });
  return term;
}

/** @returns the first term that begins in this range; 'padding' if it has only the padding before a term's event. */
export function* firstLoggedTerm(
  dependencies: ModuleDependencies,
  archive: ArchiveSession,
  range: Range,
): Task<LogTerm | 'padding' | undefined> {
  let term: LogTerm | undefined;
  const fragmentCount = yield* read(dependencies, archive, range, () => term !== undefined, {
    NewLeadershipTermEvent: ({ leadershipTermId, termBaseLogPosition }) => {
      term ??= { leadershipTermId, termBaseLogPosition };
    },
  });
  return fragmentCount === 0 && range.stopPosition - range.startPosition < TERM_EVENT_LENGTH ? 'padding' : term;
}

/** Replays a range until `isEnough`, or to its end. @returns the number of fragments. */
function* read(
  { config: { replayChannel, replayStreamId } }: ModuleDependencies,
  archive: ArchiveSession,
  { recordingId, startPosition, stopPosition }: Range,
  isEnough: (position: number) => boolean,
  handlers: SbeHandlers<typeof CLUSTER_SCHEMA.messages, void, void>,
): Task<number> {
  if (startPosition >= stopPosition) {
    return 0;
  }
  const router = new SbeRouter(CLUSTER_SCHEMA, handlers);
  const { header: sbe, id } = CLUSTER_SCHEMA;
  const onFragment: FragmentHandler = (buffer, offset, length, { flags }) => {
    if ((flags & DATA_HEADER_BEGIN_FLAG) !== 0 && length >= sbe.length && sbe.schemaId(buffer, offset) === id) {
      router.route(buffer, offset, length, undefined);
    }
  };
  const params = { position: startPosition, length: stopPosition - startPosition };
  const replay = yield* openReplay(archive, { recordingId, replayChannel, replayStreamId, params });
  const { image } = replay;
  const isDone = (): boolean => image.position >= stopPosition || isEnough(image.position);
  let fragmentCount = 0;
  try {
    yield* until('CROSS_CHECK', () => {
      // The first fragment is often enough.
      fragmentCount += image.poll(onFragment, fragmentCount === 0 ? 1 : FRAGMENT_LIMIT);
      return isDone() || image.isClosed || image.isEndOfStream || undefined;
    });
    if (!isDone()) {
      const facts = `recordingId=${recordingId} position=${image.position} stopPosition=${stopPosition}`;
      throw new AeronError('CLUSTER', `a replay has ended too early: ${facts}`);
    }
    return fragmentCount;
  } finally {
    replay.close();
  }
}
