// SPDX-License-Identifier: Apache-2.0

import type { RequestChannels } from '@aeron/client';
import { Loopback, type LoopbackNode, yieldUntil } from '../support/loopback.ts';
import { freePort } from '../support/ports.ts';
import { describeUnless, NOT_POSIX } from '../support/skips.ts';
import { LONG_TIMEOUT_MS } from '../support/timeouts.ts';

jest.setTimeout(10 * 60_000);

const LONG_LENGTH = 5000; // several fragments
const LONG_TIMEOUT = { timeoutMs: LONG_TIMEOUT_MS };
const LONG_TIMEOUT_RESPONDER = { sendTimeoutMs: LONG_TIMEOUT_MS };

let loopback: Loopback;
let left: LoopbackNode;
let right: LoopbackNode;
let nextStreamId = 1;

beforeAll(async () => {
  loopback = new Loopback();
  left = await loopback.node();
  right = await loopback.node();
});

afterAll(() => loopback.close());

const ipc = async (): Promise<RequestChannels> => ({
  requestChannel: 'aeron:ipc',
  requestStreamId: nextStreamId++,
  responseStreamId: nextStreamId++,
});

const udp = async (): Promise<RequestChannels> => ({
  requestChannel: `aeron:udp?endpoint=127.0.0.1:${await freePort()}`,
  requestStreamId: nextStreamId++,
  responseChannel: `aeron:udp?control=127.0.0.1:${await freePort()}`,
  responseStreamId: nextStreamId++,
});

describeUnless(NOT_POSIX).each([
  ['IPC', ipc, () => left],
  ['UDP', udp, () => right],
])('requests over %s', (_, makeChannels, responding) => {
  it('get their responses, concurrently, in any order, and only for the right requester', async () => {
    const channels = await makeChannels();
    using _responder = await responding().aeron.addResponder(
      channels,
      async (request) => {
        const [name, index, length] = request.text().split(' ');
        await new Promise((resolve) => setTimeout(resolve, Number(index) % 3));
        return `${name} ${index} ${'x'.repeat(Number(length))}`;
      },
      LONG_TIMEOUT_RESPONDER,
    );
    using first = await left.aeron.addRequester(channels);
    using second = await left.aeron.addRequester(channels);
    const ask = async (name: string, requester: typeof first, index: number, length: number): Promise<void> => {
      const response = await requester.request(`${name} ${index} ${length}`, LONG_TIMEOUT);
      expect(response.text()).toBe(`${name} ${index} ${'x'.repeat(length)}`);
    };
    const lengths = [0, 100, LONG_LENGTH];
    await Promise.all(
      Array.from({ length: 60 }, (__, index) => [
        ask('first', first, index, lengths[index % lengths.length] ?? 0),
        ask('second', second, index, 10),
      ]).flat(),
    );
    expect(first.pendingCount + second.pendingCount).toBe(0);
  });

  it('reject when the responder fails, when it does not respond, and when they are cancelled', async () => {
    const channels = await makeChannels();
    const errors: string[] = [];
    const { aeron } = responding();
    aeron.on('error', (error) => errors.push(error.message));
    using _responder = await aeron.addResponder(
      channels,
      (request, signal) => {
        if (request.text() === 'fail') {
          throw new Error('no such price');
        }
        return new Promise((resolve) => signal.addEventListener('abort', () => resolve(undefined)));
      },
      LONG_TIMEOUT_RESPONDER,
    );
    using requester = await left.aeron.addRequester(channels);
    await expect(requester.request('fail', LONG_TIMEOUT)).rejects.toMatchObject({
      code: 'REQUEST_FAILED',
      message: expect.stringContaining('no such price'),
    });
    expect(errors).toEqual(['no such price']);
    responding().errors.length = 0; // expected by this test
    await expect(requester.request('wait', { timeoutMs: 100 })).rejects.toMatchObject({ code: 'TIMEOUT' });
    const controller = new AbortController();
    const cancelled = requester.request('wait', { ...LONG_TIMEOUT, signal: controller.signal });
    setTimeout(() => controller.abort(new Error('changed my mind')), 50);
    await expect(cancelled).rejects.toThrow('changed my mind');
    const pending = requester.request('wait', LONG_TIMEOUT);
    setTimeout(() => requester.close(), 50);
    await expect(pending).rejects.toMatchObject({ code: 'CLOSED' });
  });
});

describeUnless(NOT_POSIX)('a responder', () => {
  it('that starts after the requester gets the waiting request, as does the next one after a restart', async () => {
    const channels = await ipc();
    using requester = await left.aeron.addRequester(channels);
    for (const name of ['first', 'second']) {
      const response = requester.request('who?', LONG_TIMEOUT);
      const responder = await left.aeron.addResponder(channels, () => name, LONG_TIMEOUT_RESPONDER);
      expect((await response).text()).toBe(name);
      responder.close();
      await responder.finished;
    }
  });

  it('limits the number of requests that it handles at the same time', async () => {
    const channels = await ipc();
    let active = 0;
    let maxActive = 0;
    const handler = async (): Promise<undefined> => {
      maxActive = Math.max(maxActive, ++active);
      await yieldUntil('three requests at once', () => maxActive >= 3);
      await new Promise((resolve) => setTimeout(resolve, 5));
      active--;
      return undefined;
    };
    using _responder = await left.aeron.addResponder(channels, handler, {
      ...LONG_TIMEOUT_RESPONDER,
      maxConcurrentRequests: 3,
    });
    using requester = await left.aeron.addRequester(channels);
    await Promise.all(Array.from({ length: 20 }, () => requester.request('x', LONG_TIMEOUT)));
    expect(maxActive).toBe(3);
  });

  it('over UDP needs a response channel', async () => {
    const channels = { requestChannel: 'aeron:udp?endpoint=127.0.0.1:1', requestStreamId: 1, responseStreamId: 2 };
    await expect(left.aeron.addRequester(channels)).rejects.toThrow('responseChannel is required for UDP');
  });
});
