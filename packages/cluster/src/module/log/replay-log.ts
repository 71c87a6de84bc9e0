// SPDX-License-Identifier: Apache-2.0
import { openReplay } from '@aeron/archive/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError, type Task, until } from '@aeron/core/internal';
import type { ReplayLog } from '../../consensus/effects.ts';
import type { ReplayEnded } from '../../consensus/inputs.ts';
import { joinServices } from './join-services.ts';
import type { LogDependencies } from './log-dependencies.ts';

/** Module and services read the same replay. The agent polls the reader as it does with the log of a leader. */
export function* replayLog(dependencies: LogDependencies, { position, stopPosition }: ReplayLog): Task<ReplayEnded> {
  const { archive, config, reader, recording } = dependencies;
  const { replayChannel, replayStreamId } = config;
  const replay = yield* openReplay(archive, {
    recordingId: recording.recordingId,
    replayChannel,
    replayStreamId,
    params: { position, length: stopPosition - position },
  });
  try {
    const { image } = replay;
    yield* joinServices(dependencies, {
      channel: ChannelUri.addSessionId(replayChannel, image.sessionId),
      streamId: replayStreamId,
      sessionId: image.sessionId,
      position,
      maxPosition: stopPosition,
      isStartup: true,
      role: 'FOLLOWER',
    });
    reader.image = image;
    yield* until('REPLAY_LOG', () => {
      if (image.isClosed && image.position < stopPosition) {
        const facts = `position=${image.position} stopPosition=${stopPosition}`;
        throw new AeronError('CLUSTER', `the replay of the log has ended too early: ${facts}`);
      }
      return image.position >= stopPosition || undefined;
    });
    return { type: 'replayEnded', position: stopPosition };
  } finally {
    reader.image = undefined;
    replay.close();
  }
}
