// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps an index of a recording while it is written, and replays from a message number.
 *
 * @source aeron-samples/IndexedReplicatedRecording
 */
import { parseOptions } from './options/parse-options.ts';
import { connect } from './support/connect.ts';
import { connectArchive } from './support/connect-archive.ts';
import { runProgram } from './support/program.ts';

/** The number of messages per index entry. */
const INDEX_INTERVAL = 100;
const PRINTED_COUNT = 5;

await runProgram('indexed-recording', async (interruption) => {
  const options = parseOptions({
    name: 'indexed-recording',
    description: 'Keeps an index of a recording, and replays from a message number.',
    options: ['channel', 'streamId', 'messages', 'controlChannel'],
    defaults: { 'aeron.sample.messages': '10000', 'aeron.sample.channel': 'aeron:ipc' },
  });
  const { channel, streamId, messages } = options.settings;
  await using session = await connect(options, interruption);
  await using archive = await connectArchive(session, options);
  const { publication, recording } = await archive.addRecordedPublication(channel, streamId);

  /** Positions where messages start: number 0, 100, 200, … */
  const index = [recording.position];
  let position = recording.position;
  for (let number = 0; number < messages; number++) {
    position = await publication.offerAsync(`message ${number}`, { signal: session.stopping });
    if ((number + 1) % INDEX_INTERVAL === 0) {
      index.push(position);
    }
  }
  await archive.awaitRecorded(recording.recordingId, position);

  const wanted = Math.floor(messages / 2);
  const entry = Math.floor(wanted / INDEX_INTERVAL);
  let number = entry * INDEX_INTERVAL;
  for await (const message of archive.replay(recording.recordingId, { from: index[entry] })) {
    if (number >= wanted) {
      console.log(`Number ${number}: ${message.text()}`);
    }
    number++;
    if (number >= wanted + PRINTED_COUNT) {
      break;
    }
  }
});
