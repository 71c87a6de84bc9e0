// SPDX-License-Identifier: Apache-2.0
/**
 * Driver, archive and publisher in one process: measures how many messages per second are recorded.
 *
 * @source aeron-samples/EmbeddedRecordingThroughput
 */
import { printRate, recordMessages, runArchiveThroughput } from './embedded/archive-throughput.ts';

await runArchiveThroughput(
  'embedded-recording-throughput',
  'Measures how many messages per second are recorded.',
  async (archive, options, stopping) => {
    const startMs = performance.now();
    await recordMessages(archive, options, stopping);
    printRate('Recorded', options, startMs);
  },
);
