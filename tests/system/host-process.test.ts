// SPDX-License-Identifier: Apache-2.0
/** The packages do not interfere with the process of an application. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { join } from 'node:path';
import { Child } from '../support/child.ts';
import { Loopback } from '../support/loopback.ts';
import { describeUnless, NOT_POSIX } from '../support/skips.ts';
import { LONG_TIMEOUT_MS } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

jest.setTimeout(10 * 60_000);

const program = (name: string): string => join(__dirname, 'programs', name);

it.each([
  ['sinon', 'before', []],
  ['sinon', 'after', ['--no-experimental-require-module']],
  ['node', 'after', []],
])('fake timers and a fake date do not reach a client: %s, %s loading', async (library, when, execArgv) => {
  const { code, stdout } = await new Child(program('faked-time.cjs'), [library, when], { execArgv }).ended;
  expect([code, stdout]).toEqual([0, expect.stringContaining('delivered TIMEOUT 0 true')]);
});

it('the handler of a responder starts in the async context in which it was added', async () => {
  const storage = new AsyncLocalStorage<string>();
  const loopback = new Loopback();
  try {
    const { aeron } = await loopback.node();
    const channels = { requestChannel: 'aeron:ipc', requestStreamId: 1, responseStreamId: 2 };
    await storage.run('own', () =>
      aeron.addResponder(channels, () => {
        const found = storage.getStore();
        storage.enterWith('earlier request');
        return found;
      }),
    );
    const requester = await aeron.addRequester(channels);
    const ask = () => storage.run('caller', () => requester.request('x', { timeoutMs: LONG_TIMEOUT_MS }));
    const responses = await Promise.all([ask(), ask(), ask()]);
    expect(responses.map((response) => response.text())).toEqual(['own', 'own', 'own']);
  } finally {
    storage.disable();
    await loopback.close();
  }
});

describeUnless(NOT_POSIX)('a process', () => {
  it('treats a signal that arrives twice as one request, and exits immediately on a later signal', async () => {
    const child = new Child(program('slow-stop.mjs'));
    await child.untilPrinted(/ready/);
    child.signal('SIGINT');
    await child.untilPrinted(/survived/);
    await until(() => child.hasExited || !child.signal('SIGTERM'), 'the end of the program');
    expect(await child.ended).toMatchObject({ code: 143 });
  });
});
