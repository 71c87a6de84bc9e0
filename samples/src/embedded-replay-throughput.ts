// SPDX-License-Identifier: Apache-2.0
/**
 * Driver, archive and subscriber in one process: measures how many messages per second are replayed.
 *
 * @source aeron-samples/EmbeddedReplayThroughput
 */
import { printRate, recordMessages, runArchiveThroughput } from './embedded/archive-throughput.ts';

await runArchiveThroughput(
  'embedded-replay-throughput',
  'Measures how many messages per second are replayed.',
  async (archive, options, stopping) => {
    const { recording } = await recordMessages(archive, options, stopping);
    const startMs = performance.now();
    let count = 0;
    for await (const _message of archive.replay(recording.recordingId, { signal: stopping })) {
      count++;
    }
    printRate('Replayed', options, startMs);
    if (count !== options.settings.messages) {
      throw new Error(`messages are missing: expected=${options.settings.messages} received=${count}`);
    }
  },
);
