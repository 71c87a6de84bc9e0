// SPDX-License-Identifier: Apache-2.0
/**
 * Prints a recording from its start, then the live stream, without a gap, until it is interrupted. Start
 * recorded-basic-publisher with `-c aeron:ipc` first.
 *
 * @source aeron-samples/PersistentSubscriber
 */
import { FROM_START } from '@aeron/archive/client';
import { PersistentSubscription } from '@aeron/archive/low-level';
import { createIdleStrategy } from '@aeron/client/low-level';
import { parseOptions } from './options/parse-options.ts';
import { busyLoop } from './support/busy-loop.ts';
import { connect } from './support/connect.ts';
import { connectArchive, findRecording } from './support/connect-archive.ts';
import { runProgram } from './support/program.ts';

await runProgram('persistent-subscriber', async (interruption) => {
  const options = parseOptions({
    name: 'persistent-subscriber',
    description: 'Prints a recording and then the live stream.',
    options: ['channel', 'streamId', 'recordingId', 'controlChannel', 'fragmentLimit'],
    defaults: { 'aeron.sample.idleStrategy': 'sleep-ms' },
  });
  const { channel, streamId, fragmentLimit, idleStrategy, controlChannel } = options.settings;
  await using session = await connect(options, interruption);
  await using archive = await connectArchive(session, options);
  using subscription = PersistentSubscription.create({
    archive: { aeron: session.aeron, properties: options.properties, controlRequestChannel: controlChannel },
    recordingId: await findRecording(archive, options, session.stopping),
    startPosition: FROM_START,
    liveChannel: channel,
    liveStreamId: streamId,
    replayChannel: 'aeron:ipc',
    replayStreamId: streamId + 1,
    listener: {
      onLiveJoined: () => console.log('Joined the live stream'),
      onLiveLeft: () => console.log('Left the live stream'),
      onError: (error) => console.log(`Retrying: ${error.message}`),
    },
  });
  const poll = (): number => {
    if (subscription.failureReason !== undefined) {
      throw subscription.failureReason;
    }
    return subscription.poll((buffer, offset, length, header) => {
      console.log(`Message at position ${header.position} <<${buffer.getUtf8(offset, length)}>>`);
    }, fragmentLimit);
  };
  await busyLoop(poll, createIdleStrategy(idleStrategy), session.stopping);
});
