// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { BroadcastChannel } from 'node:worker_threads';
import { defineService } from '@aeron/thin-client';
import * as v from 'valibot';
import { serveInputChecks } from './input-checks.ts';

it('the schema for a long input over HTTP has a timeout', async () => {
  const { rules } = defineService({ version: 1 }).command('put', v.pipe(v.string(), v.regex(/^(a+)+$/)), () => 1);
  const checkChannel = 'input checks with a timeout';
  const end = serveInputChecks({ checkChannel }, rules);
  const channel = new BroadcastChannel(checkChannel);
  const check = async (input: string) => {
    channel.postMessage(['id', [{ version: 1, name: 'put', input, hasKey: false }]]);
    const [event] = await once(channel as unknown as EventTarget, 'message');
    return event.data[1][0];
  };
  const text = 'a'.repeat(3000);
  try {
    expect((await check(`${text}!`)).failure?.text).toContain('validation took too long');
    expect((await check(text)).stored).toBe(text);
  } finally {
    channel.close();
    end();
  }
});

it('the trial of a schema leaves the bytes of an input over HTTP as they are', async () => {
  const increment = v.transform((bytes: Uint8Array<ArrayBuffer>) => bytes.fill((bytes[0] ?? 0) + 1));
  const { rules } = defineService({ version: 1 }).command('put', v.pipe(v.instance(Uint8Array), increment), () => 1);
  const checkChannel = 'input checks of bytes';
  const end = serveInputChecks({ checkChannel }, rules);
  const channel = new BroadcastChannel(checkChannel);
  try {
    channel.postMessage(['id', [{ version: 1, name: 'put', input: new Uint8Array(5000), hasKey: false }]]);
    const [event] = await once(channel as unknown as EventTarget, 'message');
    expect(event.data[1][0].stored[0]).toBe(1);
  } finally {
    channel.close();
    end();
  }
});

it('a batch ends after a slow check', async () => {
  const slow = v.check(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5) === 'timed-out');
  const { rules } = defineService({ version: 1 }).command('put', v.pipe(v.unknown(), slow), () => 1);
  const checkChannel = 'input checks of a slow batch';
  const end = serveInputChecks({ checkChannel }, rules);
  const channel = new BroadcastChannel(checkChannel);
  try {
    channel.postMessage(['id', [1, 2].map((input) => ({ version: 1, name: 'put', input, hasKey: false }))]);
    const [event] = await once(channel as unknown as EventTarget, 'message');
    expect(event.data[1]).toMatchObject([{ stored: 1 }]);
  } finally {
    channel.close();
    end();
  }
});
