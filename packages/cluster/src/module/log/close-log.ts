// SPDX-License-Identifier: Apache-2.0
import type { Task } from '@aeron/core/internal';
import type { CloseLog } from '../../consensus/effects.ts';
import type { LogClosed } from '../../consensus/inputs.ts';
import type { LogDependencies } from './log-dependencies.ts';

/** Stops all writes to the recording, and truncates what the next leader lacks. */
export function* closeLog(dependencies: LogDependencies, effect: CloseLog): Task<LogClosed> {
  const { catchupReplays, publisher, reader, recording, recordingLog, rollBack, streams } = dependencies;
  const { commitPosition, truncatePosition, truncateTermId } = effect;
  rollBack(commitPosition);
  catchupReplays.stopAll();
  publisher.publication = undefined;
  reader.image = undefined;
  streams.publication?.close();
  streams.destinations.closeAll();
  streams.subscription?.close();
  streams.publication = undefined;
  streams.subscription = undefined;
  yield* recording.stop();
  if (truncatePosition >= 0) {
    yield* recording.truncate(truncatePosition);
    recordingLog.truncate(truncateTermId, truncatePosition);
  }
  return { type: 'logClosed', appendPosition: recording.position };
}
