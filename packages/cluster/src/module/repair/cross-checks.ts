// SPDX-License-Identifier: Apache-2.0
/** Compares recording.log with the content of the recordings that it names. Each file may be intact by itself. */

import { openReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { FragmentHandler } from '@aeron/client';
import { CLUSTER_SCHEMA } from '@aeron/codecs/cluster';
import { DATA_HEADER_BEGIN_FLAG } from '@aeron/codecs/internal';
import { type SbeHandlers, SbeRouter } from '@aeron/codecs/sbe';
import { AeronError, type Task, until } from '@aeron/core/internal';
import type { LogTerm } from '../../consensus/log-terms.ts';
import type { ModuleServices } from '../module-services.ts';

const FRAGMENT_LIMIT = 16_384;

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
  services: ModuleServices,
  archive: ArchiveSession,
  range: Range,
): Task<Marker | undefined> {
  let marker: Marker | undefined;
  yield* read(services, archive, range, range.startPosition + 1, {
    SnapshotMarker: ({ typeId, logPosition }) => {
      marker ??= { typeId, logPosition };
    },
  });
  return marker;
}

/** @returns the last term that begins in this range of the log. */
export function* lastLoggedTerm(
  services: ModuleServices,
  archive: ArchiveSession,
  range: Range,
): Task<LogTerm | undefined> {
  let term: LogTerm | undefined;
  yield* read(services, archive, range, range.stopPosition, {
    NewLeadershipTermEvent: ({ leadershipTermId, termBaseLogPosition }) => {
      term = { leadershipTermId, termBaseLogPosition };
    },
  });
  return term;
}

/** Replays a range, at least up to `endPosition`. */
function* read(
  { config: { replayChannel, replayStreamId } }: ModuleServices,
  archive: ArchiveSession,
  { recordingId, startPosition, stopPosition }: Range,
  endPosition: number,
  handlers: SbeHandlers<typeof CLUSTER_SCHEMA.messages, void, void>,
): Task<void> {
  if (startPosition >= stopPosition) {
    return;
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
  try {
    yield* until('CROSS_CHECK', () => {
      image.poll(onFragment, Math.min(FRAGMENT_LIMIT, endPosition - startPosition));
      return image.position >= endPosition || image.isClosed || image.isEndOfStream || undefined;
    });
    if (image.position < endPosition) {
      const facts = `recordingId=${recordingId} position=${image.position} stopPosition=${stopPosition}`;
      throw new AeronError('CLUSTER', `a replay has ended too early: ${facts}`);
    }
  } finally {
    replay.close();
  }
}
