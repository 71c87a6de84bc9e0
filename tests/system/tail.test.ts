// SPDX-License-Identifier: Apache-2.0
/** aeron-tail, beside a real driver. */
import { join } from 'node:path';
import { Aeron } from '@aeron/client';
import { FetchFlyweight } from '../../samples/src/outbox/generated/fetch.ts';
import type { Child } from '../support/child.ts';
import { describeUnless, NOT_POSIX } from '../support/skips.ts';
import { SystemFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';

const ROOT = join(__dirname, '..', '..');
const CHANNEL = 'aeron:ipc?term-length=256k';

jest.setTimeout(120_000);

describeUnless(NOT_POSIX)('aeron-tail', () => {
  const fixture = new SystemFixture();
  const directory = fixture.newDirectory();
  let aeron: Aeron;
  let streamId = 0;

  beforeAll(async () => {
    await fixture.startDriver(directory);
    aeron = await Aeron.connect({ aeronDirectoryName: directory });
  });

  afterAll(async () => {
    await aeron.close();
    await fixture.close();
  });

  const start = (...args: string[]) =>
    fixture.start(join(ROOT, 'packages/client/dist/bin/aeron-tail.js'), [
      '-d',
      directory,
      CHANNEL,
      `${streamId}`,
      ...args,
    ]);

  async function linesOf(tail: Child, count: number): Promise<string[]> {
    await until(() => tail.stdout.split('\n').length > count || tail.hasExited, `${count} lines`);
    const { code, stdout, stderr } = await tail.kill('SIGINT');
    expect([code, stderr]).toEqual([130, 'aeron-tail: interrupted\n']);
    return stdout.trimEnd().split('\n');
  }

  async function tailed(messages: (string | Uint8Array)[], ...args: string[]): Promise<string[]> {
    const publication = await aeron.addPublication(CHANNEL, ++streamId);
    const tail = start(...args);
    await Promise.all(messages.map((message) => publication.offerAsync(message)));
    return await linesOf(tail, messages.length);
  }

  it('prints each message of a burst as one line', async () => {
    const texts = [...Array.from({ length: 500 }, (_, i) => `größe ${i}`), 'x'.repeat(5000)];
    expect(await tailed([...texts, 'a\n\u001b[2Jb', Buffer.of(0xff, 1), ''])).toEqual([
      ...texts,
      'a\\u000a\\u001b[2Jb',
      '0xff01',
      '(empty)',
    ]);
  });

  it('prints JSON lines, and keeps a payload that the schema does not describe', async () => {
    const schema = join(ROOT, 'samples/src/outbox/seats.xml');
    const fetch = FetchFlyweight.encode({ requestId: 1n, durableSequence: 7 });
    const lines = await tailed([fetch, 'a\nb', Buffer.of(0xff)], '--json', '--schema', schema);
    expect(lines.map((line) => JSON.parse(line))).toMatchObject([
      { message: 'Fetch', fields: { durableSequence: 7 }, position: 64 },
      { text: 'a\nb', error: expect.any(String) },
      { data: '/w==', error: expect.any(String) },
    ]);
  });

  it('delays no publisher while it is suspended, and reports what it skipped', async () => {
    const publication = await aeron.addPublication(CHANNEL, ++streamId);
    const tail = start('--json');
    await publication.offerAsync('first');
    await tail.untilPrinted(/first/);
    tail.signal('SIGSTOP');
    for (let i = 0; i < 2000; i++) {
      await publication.offerAsync('x'.repeat(1000));
    }
    await publication.offerAsync('last');
    tail.signal('SIGCONT');
    await tail.untilPrinted(/"last"/);
    const { stdout, stderr } = await tail.kill('SIGINT');
    expect(JSON.parse(stdout.split('\n')[1] ?? '').skippedBytes).toBeGreaterThan(1_000_000);
    expect(stderr).toContain('bytes=');
  });

  it('rejects a malformed channel as a usage error, without waiting for a driver', async () => {
    const tail = fixture.start(join(ROOT, 'packages/client/dist/bin/aeron-tail.js'), [
      '-d',
      `${directory}-no`,
      'ipc',
      '1',
    ]);
    await until(() => tail.hasExited, 'the exit');
    expect(await tail.kill('SIGINT')).toMatchObject({ code: 2, stderr: expect.stringContaining('channel=ipc') });
  });

  it('prints the kept values of matching subjects, their updates and removals', async () => {
    await using publisher = await aeron.addSubjectPublisher(CHANNEL, ++streamId, { keepLast: true });
    publisher.publish('price.a', '1');
    publisher.publish('news.a', 'other');
    const tail = start('price.*');
    await tail.untilPrinted(/price/);
    publisher.publish('price.a', '2');
    publisher.remove('price.a');
    expect(await linesOf(tail, 3)).toEqual(['price.a: 1', 'price.a: 2', 'price.a was removed']);
  });
});
