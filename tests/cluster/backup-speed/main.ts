// SPDX-License-Identifier: Apache-2.0
/**
 * Times the first backup, the second and the restore of a topic server with default settings, beside `cp` with a sync.
 * It needs three times the size on the disk.
 *
 *     npm run backup-speed -- --size 5g [--directory /on/a/real/disk]
 */
import { execFile } from 'node:child_process';
import { randomFillSync } from 'node:crypto';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import { crc32 } from 'node:zlib';
import { toByteCount } from '@aeron/core/internal';
import { MediaDriver } from '@aeron/driver';
import { connect } from '@aeron/topics';
import { ClusterNodes } from '../../support/cluster-nodes.ts';

const PROGRAM = fileURLToPath(new URL('../../../packages/topics/dist/bin/aeron-topics.js', import.meta.url));
const VALUE_LENGTH = 16 * 1024;
const WINDOW_COUNT = 256;
const MODES = { local: [], network: ['-Daeron.cluster.tool.read.local.files=false'] };

const { values } = parseArgs({
  options: { size: { type: 'string', default: '1g' }, directory: { type: 'string', default: tmpdir() } },
});
const length = toByteCount('--size', values.size);
const nodes = await ClusterNodes.plan({
  count: 1,
  parentDirectory: resolve(values.directory),
  hasShippedDriverDirectories: true,
});
const [self] = nodes.addresses as [string];
const run = (program: string, ...args: string[]) => promisify(execFile)(program, args, { cwd: nodes.rootDirectory });
const tool = (...args: string[]) => run(process.execPath, PROGRAM, ...args, '--members', self);
const driver = await MediaDriver.launchEmbedded();
const { aeronDirectoryName } = driver;
const open = () =>
  connect({ aeronDirectoryName, members: [self], connectTimeoutMs: 300_000, errorHandler: () => undefined });
let checksum = 0;
let copyMs: number | undefined;

/** The bytes are random, so that no two parts are equal. */
async function publish(totalLength: number): Promise<void> {
  await using client = await open();
  const topic = await client.topic('bulk');
  const value = Buffer.alloc(VALUE_LENGTH);
  const publishOne = () => {
    checksum = crc32(randomFillSync(value), checksum);
    return topic.publish(value, { timeoutMs: 300_000 });
  };
  for (let done = 0; done < totalLength; done += WINDOW_COUNT * VALUE_LENGTH) {
    await Promise.all(Array.from({ length: WINDOW_COUNT }, publishOne));
  }
}

async function timed(label: string, act: () => Promise<{ readonly stdout: string }>): Promise<void> {
  await run('sync', '-f', '.');
  const startMs = performance.now();
  const { stdout } = await act();
  const ms = performance.now() - startMs;
  copyMs ??= ms;
  const figures = `${(ms / 1000).toFixed(1).padStart(7)} s ${(ms / copyMs).toFixed(2).padStart(6)} x cp`;
  console.log(
    `${label.padEnd(32)}${figures}  ${stdout.match(/addedBytes=\d+|retrying the backup.*/g)?.join(' ') ?? ''}`,
  );
}

try {
  nodes.serveTopics(0);
  await publish(length);
  await timed(`cp and sync of ${values.size}`, () =>
    run('sh', '-ec', 'cp -r --reflink=never "$0/service-files" copy; sync -f copy', nodes.directory(0, 'cluster')),
  );
  rmSync(join(nodes.rootDirectory, 'copy'), { recursive: true });
  for (const [way, options] of Object.entries(MODES)) {
    await timed(`first backup, ${way}`, () => tool('backup', way, ...options));
  }
  await publish(length / 100);
  for (const [way, options] of Object.entries(MODES)) {
    await timed(`second backup (+1%), ${way}`, () => tool('backup', way, ...options));
  }
  await timed('third backup, --quick', () => tool('backup', 'local', '--quick'));
  await nodes.stop(0);
  nodes.wipe(0);
  await timed('restore', () => tool('restore', 'network', '--directory', nodes.directory(0)));
  nodes.serveTopics(0);
  await using client = await open();
  let found = 0;
  for await (const { value } of (await client.topic('bulk')).read({ end: 'now' })) {
    found = crc32(value, found);
  }
  console.log(found === checksum ? 'the restored server has all messages' : 'the restored server has OTHER messages');
  process.exitCode = found === checksum ? 0 : 1;
} finally {
  await nodes.stopAll();
  await driver.close();
  await nodes.close();
}
