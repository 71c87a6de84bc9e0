// SPDX-License-Identifier: Apache-2.0
/** Small user programs for the installed packages. */
import { join } from 'node:path';
import { readBlocks } from '../../support/markdown.ts';
import { root } from './packages.ts';

const LIFE = `
const driver = await MediaDriver.launchEmbedded();
const aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
for (const channel of ['aeron:ipc', 'aeron:udp?endpoint=127.0.0.1:0']) {
  const subscription = await aeron.addSubscription(channel, 1);
  const endpoint = channel === 'aeron:ipc' ? channel : await resolved(subscription);
  const publication = await aeron.addPublication(endpoint, 1);
  await publication.offerAsync('packed', { timeoutMs: 10000 });
  for await (const message of subscription) {
    console.log(message.text());
    break;
  }
}
await aeron.close();
await driver.close();

async function resolved(subscription) {
  while (subscription.resolvedEndpoint === undefined) await new Promise((resolve) => setTimeout(resolve, 5));
  return 'aeron:udp?endpoint=' + subscription.resolvedEndpoint;
}
`;
export const LIFECYCLE_OUTPUT = 'packed\npacked';

/** Exchanges messages between a driver and a client over shared memory and UDP. An ES module. */
export const LIFECYCLE_ESM = `import { Aeron } from '@aeron/client';\nimport { MediaDriver } from '@aeron/driver';\n${LIFE}`;

/** The same without `await` at the top level, so that it can be bundled as CommonJS. */
export const LIFECYCLE_ESM_IN_FUNCTION = LIFECYCLE_ESM.replace(LIFE, `(async () => {${LIFE}})();`);

/** The same as CommonJS. */
export const LIFECYCLE_CJS = `const { Aeron } = require('@aeron/client');
const { MediaDriver } = require('@aeron/driver');
(async () => {${LIFE}})();`;

/** With this option of Node, `require` loads our CommonJS files, as Jest and bundlers do. */
export const WITHOUT_REQUIRE_OF_ESM = '--no-experimental-require-module';

/** Options of Node that log an event of any driver in the program. */
export const LOGGING = [
  ...['--import', 'data:text/javascript,process.env.AERON_EVENT_LOG="CMD_IN_ADD_PUBLICATION"'],
  ...['--import', '@aeron/agent/register'],
];
/** The log of the program above. */
export const LOGGED = /^\[\d+\.\d{9}\] DRIVER: CMD_IN_ADD_PUBLICATION buffer=streamId=1 .* channel=aeron:ipc$/m;

/**
 * A program that loads each entry point in both formats and compares the exported names. Where `require` can load an ES
 * module, both must give one copy.
 */
export function entriesProgram(entries: readonly string[]): string {
  return `
import assert from 'node:assert';
import { createRequire } from 'node:module';
const require = createRequire(import.meta.url);
for (const entry of ${JSON.stringify(entries)}) {
  // Importing this entry starts the log, so it is not loaded here.
  if (entry.endsWith('/register')) {
    require.resolve(entry);
    continue;
  }
  const [esm, cjs] = [Object.keys(await import(entry)), Object.keys(require(entry))];
  assert.ok(esm.length > 0, entry);
  // Node adds this name to a CommonJS module.
  const names = (keys) => keys.filter((key) => key !== 'module.exports' && key !== 'default').sort();
  assert.deepStrictEqual(names(esm), names(cjs), entry);
  const isOneCopy = (await import(entry))[esm[0]] === require(entry)[esm[0]];
  assert.ok(isOneCopy || !process.features.require_module, entry);
}
console.log('all entries');
`;
}

/** A user's TypeScript that checks many types. */
export const TYPED = `
import { Aeron, FragmentAssembler, type Publication, type Subscription } from '@aeron/client';
import { registerPrometheusMetrics, type PrometheusRegistry } from '@aeron/client/metrics';
import { AtomicBuffer } from '@aeron/core';
import { MediaDriver } from '@aeron/driver';

export async function main(registry: PrometheusRegistry): Promise<number> {
  await using driver = await MediaDriver.launchEmbedded({ threadingMode: 'SHARED', timerIntervalNs: '1s' });
  await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
  registerPrometheusMetrics(registry, aeron);
  const subscription: Subscription = await aeron.addSubscription('aeron:ipc', 1);
  const publication: Publication = await aeron.addPublication('aeron:ipc', 1);
  const assembler = new FragmentAssembler((buffer: AtomicBuffer, offset, length) => void buffer.getUtf8(offset, length));
  const position: number = publication.offer(AtomicBuffer.allocate(8), 0, 8);
  return position + subscription.poll(assembler.onFragment, 1);
}
`;

export function firstReadmeExample(): string {
  return readBlocks(join(root, 'README.md')).find(({ language }) => language === 'js')?.text ?? '';
}
