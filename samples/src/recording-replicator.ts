// SPDX-License-Identifier: Apache-2.0
/**
 * Makes an archive copy a recording from another archive.
 *
 * @source aeron-samples/RecordingReplicator
 */
import type { RecordingSignalEvent } from '@aeron/archive/client';
import { parseOptions } from './options/parse-options.ts';
import { connect } from './support/connect.ts';
import { connectArchive } from './support/connect-archive.ts';
import { runProgram } from './support/program.ts';

const SOURCE_CONTROL_STREAM_ID = 10;

await runProgram('recording-replicator', async (interruption) => {
  const options = parseOptions({
    name: 'recording-replicator',
    description: 'Replicates a recording from another archive.',
    options: ['recordingId', 'controlChannel', 'sourceControlChannel'],
  });
  const { recordingId = 0, sourceControlChannel } = options.settings;
  await using session = await connect(options, interruption);
  await using archive = await connectArchive(session, options);

  const ended = new Promise<number>((resolve, reject) => {
    archive.on('requestError', reject);
    archive.on('recordingSignal', ({ signal, recordingId: copyId, position }: RecordingSignalEvent) => {
      console.log(`Signal ${signal} of recording ${copyId} at position ${position}`);
      if (signal === 'REPLICATE_END') {
        resolve(copyId);
      }
    });
    session.stopping.addEventListener('abort', () => reject(session.stopping.reason));
  });
  await archive.replicate(recordingId, SOURCE_CONTROL_STREAM_ID, sourceControlChannel);
  const copyId = await ended;
  console.log(`Recording ${recordingId} of ${sourceControlChannel} was replicated as recording ${copyId}`);
});
