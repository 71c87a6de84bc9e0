// SPDX-License-Identifier: Apache-2.0
/** A process for mark-file.test.ts that claims a mark file and waits to be killed. Its argument is JSON options. */
import { claimMarkFile } from '../mark-file/claim-mark-file.ts';
import { nodePlatform } from '../platform/node/node-platform.ts';
import { testLogger } from './test-logger.ts';

const platform = nodePlatform();
const markFile = await claimMarkFile(platform, {
  ...JSON.parse(process.argv[2] ?? '{}'),
  writeMessageHeader: (buffer) => buffer.putUint8(0, 1),
  logger: testLogger((text) => console.error(text)),
});
markFile.signalReady(1, platform.clock.epochMs());
console.log('claimed');
setInterval(() => markFile.updateActivity(platform.clock.epochMs()), 1000);
