// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes and records a greeting every second. Read the greetings with replayed-basic-subscriber, now or later. Needs
 * an archive.
 *
 * @source aeron-samples/RecordedBasicPublisher, aeron-samples/RecordingSignalCapture
 */
import { parseOptions } from './options/parse-options.ts';
import { connect } from './support/connect.ts';
import { connectArchive } from './support/connect-archive.ts';
import { pause } from './support/linger.ts';
import { runProgram } from './support/program.ts';

const PAUSE_MS = 1000;

await runProgram('recorded-basic-publisher', async (interruption) => {
  const options = parseOptions({
    name: 'recorded-basic-publisher',
    description: 'Publishes a greeting every second and records them.',
    options: ['channel', 'streamId', 'messages', 'controlChannel'],
  });
  const { channel, streamId, messages } = options.settings;

  await using session = await connect(options, interruption);
  await using archive = await connectArchive(session, options);
  archive.on('recordingSignal', ({ signal, recordingId, position }) => {
    console.log(`Signal ${signal} of recording ${recordingId} at position ${position}`);
  });
  const { stopping } = session;
  const { publication, recording } = await archive.addRecordedPublication(channel, streamId, { signal: stopping });
  const { recordingId } = recording;
  console.log(`Publishing to ${channel} on stream id ${streamId}, recording ${recordingId}`);

  for (let i = 0; i < messages && !stopping.aborted; i++) {
    const position = await publication.offerAsync(`Hello World! ${i}`, { signal: stopping });
    await archive.awaitRecorded(recordingId, position, { signal: stopping });
    console.log(`Recorded ${i}/${messages} up to position ${position}`);
    if (i + 1 < messages) {
      await pause(PAUSE_MS, stopping);
    }
  }
  console.log('Done sending.');
});
