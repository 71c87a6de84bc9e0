// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import type { Doorbell, Doorbells, Platform, WaitResult } from '../ports.ts';
import { nodePlatform } from './node-platform.ts';

const LONG_NS = 300e9;

(process.platform === 'linux' ? describe : describe.skip)('real doorbells', () => {
  let directory: string;
  let platform: Platform;
  let doorbells: Doorbells;

  beforeEach(() => {
    directory = mkdtempSync(`${tmpdir()}/doorbells-`);
    platform = nodePlatform({ datagrams: { transport: 'batch' } });
    doorbells = platform.doorbells as Doorbells;
    doorbells.create(`${directory}/bell`);
  });

  afterEach(() => rmSync(directory, { recursive: true }));

  /** The event loop of the test runner can have events of its own. */
  async function wait(
    doorbell: Doorbell | undefined,
    timeoutNs: number,
    before?: () => void,
  ): Promise<WaitResult | undefined> {
    await new Promise(setImmediate);
    before?.();
    const result = doorbells.wait?.(doorbell, timeoutNs);
    return result === 'event-loop' ? wait(doorbell, timeoutNs, before) : result;
  }

  it('end one wait for a ring', async () => {
    const [doorbell, push] = [doorbells.claim(`${directory}/bell`), doorbells.open(`${directory}/bell`)];
    expect(await wait(doorbell, LONG_NS, () => push?.ring())).toBe('woken');
    expect(await wait(doorbell, 1000)).toBe('timeout');
    doorbell?.close();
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
    expect(doorbells.wait?.(undefined, LONG_NS)).toBe('event-loop');
    await ended;
    expect(sync.state).toBe('done');
    file.close();
  });

  it('can be read by those who may write them, and by nobody else', () => {
    const { mode } = statSync(`${directory}/bell`);
    expect(mode & 0o444).toBe((mode & 0o222) << 1);
  });

  it('do not follow a link, which another user may have planted', () => {
    symlinkSync(`${directory}/bell`, `${directory}/link`);
    expect(doorbells.open(`${directory}/link`)).toBeUndefined();
  });
});
