// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the recording of the log, or creates an empty one: a term can only be stored with a recording, and that happens
 * before its log begins.
 */

import type { RecordingDescriptor } from '@aeron/archive';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { addPublication } from '@aeron/client/internal';
import { ChannelUri } from '@aeron/codecs/internal';
import { assert, parseSize, type Task, until } from '@aeron/core/internal';
import { describeRecording, stopRecording } from '../../recordings/archive-calls.ts';
import { Recording } from '../../recordings/recording.ts';
import { type LogFormat, localLogChannel, publicationChannel } from '../log/log-channels.ts';
import { LogRecording } from '../log/log-recording.ts';
import type { ModuleDependencies } from '../module-dependencies.ts';

export interface FoundLog {
  readonly recording: LogRecording;
  readonly startPosition: number;
}

export function* findLog(dependencies: ModuleDependencies, archive: ArchiveSession): Task<FoundLog> {
  const recordingId = dependencies.recordingLog.terms.at(-1)?.recordingId ?? (yield* createLog(dependencies, archive));
  const descriptor = yield* describeRecording(archive, recordingId);
  assert(descriptor !== undefined, `the archive does not have the log: recordingId=${recordingId}`);
  explainOtherFormat(dependencies, descriptor);
  const position = yield* stopRecording(archive, recordingId);
  const { startPosition } = descriptor;
  return { recording: new LogRecording(archive, recordingId, formatOf(descriptor), position), startPosition };
}

/** Records a publication of the same kind as that of a leader, on which nothing is published. */
export function* createLog(
  { aeron, config, platform }: ModuleDependencies,
  archive: ArchiveSession,
  position = 0,
  format?: LogFormat,
): Task<number> {
  const tags = [aeron.nextCorrelationId(), aeron.nextCorrelationId()] as const;
  const pending = addPublication(aeron, publicationChannel(config, tags, position, format), config.logStreamId);
  try {
    const { sessionId, streamId } = yield* until('CREATE_LOG', () => pending.poll(platform.clock.nanoTime()));
    const channel = localLogChannel(config, tags[0], sessionId);
    return yield* new Recording(archive, { channel, streamId, sourceLocation: 'LOCAL' }).started();
  } finally {
    pending.cancel();
  }
}

/** A recording has one format for good, so a changed setting has no effect. */
function explainOtherFormat({ config, notice }: ModuleDependencies, { termBufferLength, mtuLength }: LogFormat): void {
  const uri = ChannelUri.parse(config.logChannel);
  for (const [key, recorded] of Object.entries({ 'term-length': termBufferLength, mtu: mtuLength })) {
    const wanted = uri.get(key);
    if (wanted !== undefined && parseSize(wanted) !== recorded) {
      notice(
        `the log keeps ${key}=${recorded}, though aeron.cluster.log.channel has ${key}=${wanted}; ` +
          'to change it, run cluster-tool reconfigure on each member',
      );
    }
  }
}

function formatOf({ initialTermId, termBufferLength, mtuLength }: RecordingDescriptor) {
  return { initialTermId, termBufferLength, mtuLength };
}
