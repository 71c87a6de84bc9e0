// SPDX-License-Identifier: Apache-2.0

import { openReplay } from '@aeron/archive/internal';
import type { ArchiveSession } from '@aeron/archive/low-level';
import type { FragmentHandler } from '@aeron/client';
import { CLUSTER_SCHEMA, SnapshotMark, SnapshotMarkerFlyweight } from '@aeron/codecs/cluster';
import { AeronError, type Task, until } from '@aeron/core/internal';
import { snapshotLength } from '../../recordings/archive-calls.ts';

const FRAGMENT_LIMIT = 4096;
const MARKER_LENGTH = SnapshotMarkerFlyweight.computeLength();

/**
 * Replays a snapshot that was just written. The archive checks each frame, and its checksum if it has one.
 *
 * @throws AeronError unless the replay is complete, and has the markers of this log position.
 */
export function* readBack(
  archive: ArchiveSession,
  { replayChannel, replayStreamId }: { readonly replayChannel: string; readonly replayStreamId: number },
  recordingId: number,
  logPosition: number,
): Task<void> {
  const length = yield* snapshotLength(archive, recordingId);
  const replay = yield* openReplay(archive, {
    recordingId,
    replayChannel,
    replayStreamId,
    params: { position: 0, length },
  });
  const { image } = replay;
  const missingMarks: number[] = [SnapshotMark.BEGIN, SnapshotMark.END];
  const { header, messages } = CLUSTER_SCHEMA;
  const onFragment: FragmentHandler = (buffer, offset, fragmentLength) => {
    if (
      missingMarks.length > 0 &&
      fragmentLength >= MARKER_LENGTH &&
      header.templateId(buffer, offset) === messages.SnapshotMarker.templateId
    ) {
      const marker = new SnapshotMarkerFlyweight().wrap(buffer, offset);
      if (marker.mark === missingMarks[0] && marker.logPosition === logPosition) {
        missingMarks.shift();
      }
    }
  };
  try {
    yield* until('READ_BACK', () => {
      image.poll(onFragment, FRAGMENT_LIMIT);
      return image.position >= length || image.isClosed || image.isEndOfStream || undefined;
    });
    if (image.position < length || missingMarks.length > 0) {
      const facts = `recordingId=${recordingId} position=${image.position} length=${length} missingMarkers=${missingMarks.length}`;
      throw new AeronError('CLUSTER', `a recording can't be read back: ${facts}`);
    }
  } finally {
    replay.close();
  }
}
