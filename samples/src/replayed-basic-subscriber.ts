// SPDX-License-Identifier: Apache-2.0
/**
 * Prints the messages of a recording, and those that follow until it is interrupted. Also start
 * recorded-basic-publisher.
 *
 * @source aeron-samples/ReplayedBasicSubscriber
 */
import { parseOptions } from './options/parse-options.ts';
import { connect } from './support/connect.ts';
import { connectArchive, findRecording } from './support/connect-archive.ts';
import { runProgram } from './support/program.ts';

await runProgram('replayed-basic-subscriber', async (interruption) => {
  const options = parseOptions({
    name: 'replayed-basic-subscriber',
    description: 'Prints the messages of a recording.',
    options: ['streamId', 'recordingId', 'controlChannel'],
  });
  await using session = await connect(options, interruption);
  await using archive = await connectArchive(session, options);
  const recordingId = await findRecording(archive, options, session.stopping);
  console.log(`Replaying recording ${recordingId}`);
  for await (const message of archive.replay(recordingId, { end: 'stopped', signal: session.stopping })) {
    console.log(`Message at position ${message.position} <<${message.text()}>>`);
  }
  console.log('The recording has stopped.');
});
