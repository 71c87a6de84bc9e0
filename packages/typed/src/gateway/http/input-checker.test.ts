// SPDX-License-Identifier: Apache-2.0
import { BroadcastChannel } from 'node:worker_threads';
import type { InputCheckRequest } from '../config/input-checks.ts';
import type { Exchange } from './exchange.ts';
import { InputChecker } from './input-checker.ts';

const HOUR_MS = 3_600_000;

/** Starts a checker, and a service that answers the first `maxChecks` of each batch. Inputs begin with their caller. */
function start(name: string, maxChecks = Number.POSITIVE_INFINITY) {
  const service = new BroadcastChannel(name);
  const batches: unknown[][] = [];
  service.onmessage = (event) => {
    const [id, requests] = (event as { data: [string, InputCheckRequest[]] }).data;
    const inputs = requests.slice(0, maxChecks).map(({ input }) => input);
    batches.push(inputs);
    service.postMessage([id, inputs.map((stored) => ({ stored, durationMs: stored === 'eve' ? HOUR_MS : 0 }))]);
  };
  const checker = new InputChecker(name);
  const check = (input: string, { length = 1, signal = new AbortController().signal, parse = () => input } = {}) => {
    const exchange = { caller: input.slice(0, 3), signal, end: () => undefined } as unknown as Exchange;
    return checker.check(exchange, {
      length,
      createRequest: () => ({ version: 1, name, input: parse(), hasKey: false }),
    });
  };
  closers.push(service, checker);
  return { batches, check };
}

const closers: { close(): void }[] = [];
afterEach(() => {
  for (const each of closers.splice(0)) {
    each.close();
  }
});

it('after a slow check, only its caller waits for long', async () => {
  const { batches, check } = start('checks of two callers', 1);
  const first = check('eve');
  void check('eve queued');
  await first;
  void check('eve later');
  await check('ann');
  expect(batches).toEqual([['eve'], ['ann']]);
});

it('concurrent checks share one round trip, and each gets its own result', async () => {
  const { batches, check } = start('checks in a batch');
  const inputs = ['ann1', 'ann2', 'ann3', 'bob1', 'cat1', 'bob2'];
  expect(await Promise.all(inputs.map((input) => check(input)))).toEqual(inputs);
  expect(batches).toEqual([['ann1', 'bob1', 'cat1', 'ann2', 'bob2', 'ann3']]);
});

it('callers take turns when the service has time for only a part of each batch', async () => {
  const { batches, check } = start('checks in parts', 1);
  await Promise.all(['ann1', 'ann2', 'ann3', 'bob1', 'bob2'].map((input) => check(input)));
  expect(batches.flat()).toEqual(['ann1', 'bob1', 'ann2', 'bob2', 'ann3']);
});

it('a long input is parsed for a batch of its own', async () => {
  const { batches, check } = start('checks of long inputs');
  await Promise.all([check('ann1'), check('bob1', { length: 1e6 }), check('cat1')]);
  expect(batches).toEqual([['ann1'], ['bob1'], ['cat1']]);
});

it('a malformed or aborted request fails alone', async () => {
  const { check } = start('checks that fail');
  const parse = () => JSON.parse('{');
  const results = await Promise.allSettled([
    check('ann1', { parse }),
    check('ann2', { signal: AbortSignal.abort() }),
    check('ann3'),
  ]);
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'fulfilled']);
});
