// SPDX-License-Identifier: Apache-2.0
import { BroadcastChannel } from 'node:worker_threads';
import type { InputCheckRequest } from '../config/input-checks.ts';
import type { Exchange } from './exchange.ts';
import { InputChecker } from './input-checker.ts';

const HOUR_MS = 3_600_000;

it('after a slow check, only its caller waits for long', async () => {
  const name = 'checks of two callers';
  const service = new BroadcastChannel(name);
  const requested: unknown[] = [];
  service.onmessage = (event) => {
    const [id, { input }] = (event as { data: [string, InputCheckRequest] }).data;
    requested.push(input);
    service.postMessage([id, { stored: input, durationMs: input === 'eve' ? HOUR_MS : 0 }]);
  };
  const checker = new InputChecker(name);
  const check = (caller: string) => {
    const exchange = { caller, signal: new AbortController().signal, end: () => undefined };
    return checker.check(exchange as unknown as Exchange, () => ({ version: 1, name, input: caller, hasKey: false }));
  };
  try {
    await check('eve');
    void check('eve');
    await check('ann');
    expect(requested).toEqual(['eve', 'ann']);
  } finally {
    checker.close();
    service.close();
  }
});
