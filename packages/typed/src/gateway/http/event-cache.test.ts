// SPDX-License-Identifier: Apache-2.0
import { decode, encode } from '@aeron/service-protocol/internal';
import { encodeRecord } from '@aeron/service-protocol/wire/records';
import * as fc from 'fast-check';
import { EventCache, type Events } from './event-cache.ts';
import { toJson } from './json.ts';
import { packedToJson } from './packed-json.ts';

const newUser = () => ({ onDropped: jest.fn() });

function runOf(value: unknown, offset = 0) {
  const record = { key: undefined, id: undefined, headers: {}, value: encode(value).slice(), isPacked: true };
  return { offset, timeMs: 0, fingerprint: 0, records: encodeRecord(record) };
}

function finish(cache: EventCache, events: Events) {
  for (let stepCount = 1; ; stepCount++) {
    const bytes = cache.advance(events);
    if (bytes !== undefined) {
      return { stepCount, value: JSON.parse(String(bytes).split('data: ')[1] ?? '').value };
    }
  }
}

it('encodes a long message in many steps for its first stream, and not again for the next', () => {
  const cache = new EventCache();
  const value = { list: Array(20_000).fill(0) };
  const send = () => finish(cache, cache.acquire('chat', runOf(value), newUser()));
  expect(send().stepCount).toBeGreaterThan(20);
  expect(send()).toEqual({ stepCount: 1, value });
});

it('gives no stream the events of other records at the same cursor', () => {
  const cache = new EventCache();
  const values = ['secret', 'public'];
  expect(values.map((each) => finish(cache, cache.acquire('chat', runOf(each), newUser())).value)).toEqual(values);
});

it('charges the slowest streams for their events when it is full, but first drops unneeded events', () => {
  const cache = new EventCache();
  const [slow, other] = [newUser(), newUser()];
  const run = runOf(new Uint8Array(400_000));
  cache.acquire('chat', run, slow);
  for (let offset = 1; offset < 40; offset++) {
    const events = cache.acquire('chat', { ...run, offset }, other);
    cache.trim();
    if (offset < 20) {
      cache.release(events, other);
      expect(slow.onDropped).not.toHaveBeenCalled();
    }
  }
  expect(slow.onDropped).toHaveBeenCalledTimes(1);
});

it('a value that is converted in steps is the same as one that is decoded in one step, and is rejected alike', async () => {
  const leaf = fc.constantFrom<unknown>(
    null,
    1.5,
    7n,
    new Date(0),
    Buffer.of(1),
    'é'.repeat(600),
    Array(700).fill(200),
    { ...Array(300).fill(1) },
  );
  const key = fc.constantFrom('a', '1', '"', '$bytes', '$$date', 'k'.repeat(1100));
  const value = fc.anything({ key, values: [leaf], maxDepth: 3, maxKeys: 3 });
  const parsed = (make: () => string): unknown => {
    try {
      return JSON.parse(make());
    } catch {
      return 'rejected';
    }
  };
  const property = fc.property(value, fc.option(fc.tuple(fc.nat(8), fc.nat(255)), { freq: 2 }), (given, corruption) => {
    const bytes = Buffer.from(encode(given));
    if (corruption !== null) {
      bytes[corruption[0]] = corruption[1];
    }
    const inSteps = (): string => {
      for (const steps = packedToJson(bytes); ;) {
        const next = steps.next();
        if (next.done) {
          return next.value;
        }
      }
    };
    const results = [parsed(inSteps), parsed(() => JSON.stringify(toJson(decode(bytes))))];
    // Corrupt values can differ, because the library decodes invalid UTF-8 together with the bytes that follow it.
    const [found, expected] = results.map((result) => (corruption === null ? result : result === 'rejected'));
    expect(found).toEqual(expected);
  });
  await fc.assert(property, { numRuns: 300 });
});
