// SPDX-License-Identifier: Apache-2.0
/** Each reader gets a contiguous range of the bytes as they were at the call, from no earlier than it may. */
import * as fc from 'fast-check';
import { type Operation, StreamRun } from './stream-run.ts';

const kind = <Kind extends string>(name: Kind) => fc.constant(name);
const count = fc.integer({ min: 1, max: 12 });
const reader = fc.nat(3);
const publish = fc.record({ kind: kind('publish'), count, length: fc.constantFrom(8, 700, 7000) });
const read = fc.record({ kind: kind('read'), reader, count });
const join = fc.record({ kind: kind('join'), isLatest: fc.boolean(), copy: fc.boolean() });
const leave = fc.record({ kind: kind('leave'), reader });
const pause = fc.record({ kind: kind('pause'), durationMs: fc.constantFrom(300, 15_000) });
const restart = fc.record({ kind: kind('restart'), isKilled: fc.boolean() });
/** Single operations, and the sequences that chance would rarely produce. */
const steps = fc.oneof<fc.Arbitrary<Operation[]>[]>(
  ...[publish, read, join, leave, pause, restart].map((operation) => fc.tuple<[Operation]>(operation)),
  fc.tuple(publish, read),
  fc.tuple(publish, read, leave, join),
  fc.tuple(publish, restart, pause),
  fc.tuple(publish, restart, publish, read),
);

it.each(['ipc', 'spy', 'udp'] as const)(
  'a stream over %s agrees with the model',
  async (media) => {
    const operations = fc.tuple(join, fc.array(steps, { maxLength: 10 })).map((parts) => parts.flat(2));
    const property = fc.asyncProperty(operations, fc.nat(1000), async (each, seed) => {
      const run = new StreamRun(media, seed);
      await run.run(each);
      expect([...run.violations]).toEqual([]);
    });
    await fc.assert(property, { numRuns: 40 });
  },
  120_000,
);

it('a latest reader does not go from a publisher that has ended back to an older one that was killed', async () => {
  const publish: Operation = { kind: 'publish', count: 1, length: 8 };
  const read: Operation = { kind: 'read', reader: 0, count: 1 };
  const restart = (isKilled: boolean): Operation => ({ kind: 'restart', isKilled });
  const run = new StreamRun('udp', 1);
  await run.run([
    { kind: 'join', isLatest: false, copy: false },
    { kind: 'join', isLatest: true, copy: false },
    ...[publish, restart(false), { kind: 'pause', durationMs: 300 } as const],
    ...[publish, restart(true), publish, read, publish, restart(false), publish, read, publish, restart(false)],
    ...[publish, read],
  ]);
  expect([...run.violations]).toEqual([]);
});
