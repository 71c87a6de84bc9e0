// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the messages of a recording and merges with the live stream. Start this publisher first, which sends to every
 * subscriber that requests the stream:
 *
 *     recorded-basic-publisher -c 'aeron:udp?control=localhost:20127|control-mode=dynamic'
 *
 * @source aeron-samples/ReplayMergeSubscriber
 */
import { ReplayMerge } from '@aeron/archive/low-level';
import { createIdleStrategy } from '@aeron/client/low-level';
import { parseOptions } from './options/parse-options.ts';
import { busyLoop, DONE } from './support/busy-loop.ts';
import { connect } from './support/connect.ts';
import { connectArchive, findRecording } from './support/connect-archive.ts';
import { runProgram } from './support/program.ts';

await runProgram('replay-merge-subscriber', async (interruption) => {
  const options = parseOptions({
    name: 'replay-merge-subscriber',
    description: 'Counts the messages of a recording and merges with the live stream.',
    options: ['channel', 'streamId', 'recordingId', 'controlChannel', 'fragmentLimit', 'messageLimit'],
    defaults: {
      'aeron.sample.channel': 'aeron:udp?endpoint=localhost:0|control=localhost:20127',
      'aeron.sample.idleStrategy': 'backoff',
    },
  });
  const { channel, streamId, fragmentLimit, idleStrategy, messageLimit = Number.POSITIVE_INFINITY } = options.settings;
  await using session = await connect(options, interruption);
  await using archive = await connectArchive(session, options);
  const recordingId = await findRecording(archive, options, session.stopping);
  const recording = await archive.listRecording(recordingId);
  const controlSession = archive.session;
  if (recording === undefined || controlSession === undefined) {
    throw new Error(`the archive has no recording ${recordingId}`);
  }
  const merge = new ReplayMerge({
    session: controlSession,
    subscription: await session.aeron.addSubscription('aeron:udp?control-mode=manual', streamId),
    replayChannel: `aeron:udp?session-id=${recording.sessionId}`,
    replayDestination: 'aeron:udp?endpoint=localhost:0',
    liveDestination: channel,
    recordingId,
    startPosition: recording.startPosition,
  });
  let count = 0;
  let wasMerged = false;
  const poll = (): number => {
    const fragmentsRead = merge.poll(() => {
      count++;
    }, fragmentLimit);
    if (merge.isMerged && !wasMerged) {
      console.log(`Merged with the live stream after ${count} messages`);
      wasMerged = true;
    }
    return wasMerged && count >= messageLimit ? DONE : fragmentsRead;
  };
  await busyLoop(poll, createIdleStrategy(idleStrategy), session.stopping);
  merge.close();
  console.log(`Received ${count} messages`);
});
