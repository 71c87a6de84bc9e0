// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describeUnless, NOT_LINUX } from '../../../../../tests/support/skips.ts';
import type { Platform, WaitResult, WakePipe, WakePipes } from '../platform.ts';
import { nodePlatform } from './node-platform.ts';

const LONG_NS = 300e9;

describeUnless(NOT_LINUX)('real wake pipes', () => {
  let directory: string;
  let platform: Platform;
  let wakePipes: WakePipes;

  beforeEach(() => {
    directory = mkdtempSync(`${tmpdir()}/wake-pipes-`);
    platform = nodePlatform({ datagrams: { transport: 'batch' } });
    wakePipes = platform.wakePipes as WakePipes;
    wakePipes.create(`${directory}/pipe`);
  });

  afterEach(() => rmSync(directory, { recursive: true }));

  /** The event loop of the test runner can have events of its own. */
  async function wait(
    wakePipe: WakePipe | undefined,
    timeoutNs: number,
    before?: () => void,
  ): Promise<WaitResult | undefined> {
    await new Promise(setImmediate);
    before?.();
    const result = wakePipes.wait?.(wakePipe, timeoutNs);
    return result === 'event-loop' ? wait(wakePipe, timeoutNs, before) : result;
  }

  it('end one wait for a wake-up', async () => {
    const [wakePipe, push] = [wakePipes.claim(`${directory}/pipe`), wakePipes.open(`${directory}/pipe`)];
    expect(await wait(wakePipe, LONG_NS, () => push?.wake())).toBe('woken');
    expect(await wait(wakePipe, 1000)).toBe('timeout');
    wakePipe?.close();
    push?.close();
  });

  it('end a wait for a datagram', async () => {
    const socket = platform.datagrams.open({ bind: { family: 'IPv4', address: '127.0.0.1', port: 0 } });
    socket.poll(() => undefined, 0, 1);
    socket.send(new Uint8Array(128), 0, 128, socket.localAddress);
    expect(await wait(undefined, LONG_NS)).toBe('woken');
    socket.close();
  });

  it('end a wait when a sync has ended', async () => {
    const file = platform.files.open(`${directory}/file`, 'create');
    const ended = new Promise<void>((resolve) => platform.files.onSyncEnd(resolve));
    const sync = file.startSync();
    expect(wakePipes.wait?.(undefined, LONG_NS)).toBe('event-loop');
    await ended;
    expect(sync.state).toBe('done');
    file.close();
  });

  it('can be read by users who may write them, and by no other user', () => {
    const { mode } = statSync(`${directory}/pipe`);
    expect(mode & 0o444).toBe((mode & 0o222) << 1);
  });

  it('do not follow a link, which another user may have planted', () => {
    symlinkSync(`${directory}/pipe`, `${directory}/link`);
    expect(wakePipes.open(`${directory}/link`)).toBeUndefined();
  });
});
