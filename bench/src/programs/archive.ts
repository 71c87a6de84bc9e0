// SPDX-License-Identifier: Apache-2.0
/**
 * An archive that uses the driver of the benchmark, with a control channel for this machine only. It runs until its
 * input ends.
 */
import { Archive } from '@aeron/archive';
import { integer, text } from './arguments.ts';

await using _archive = await Archive.launch({
  aeronDirectoryName: text('directory'),
  archiveDirectoryName: text('archive'),
  controlChannelEnabled: false,
  localControlStreamId: integer('controlStream'),
  threadingMode: 'SHARED',
});
process.stdin.resume();
await new Promise((resolve) => {
  process.stdin.once('end', resolve);
});
