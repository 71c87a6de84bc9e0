// SPDX-License-Identifier: Apache-2.0
/** Subjects agree with model.ts, whatever their publishers, readers and networks do. */
import * as fc from 'fast-check';
import { type Operation, SubjectRun } from './subject-run.ts';

const kind = <Kind extends string>(name: Kind) => fc.constant(name);
const subject = fc.constantFrom('a', 'a.b', 'a.c', 'a.b.c', 'b.a', 'b.b');
const reader = fc.nat(5);
const subscriber = fc.nat(1);
const server = fc.nat(1);
const publish = fc.record({
  kind: kind('publish'),
  server,
  subjects: fc.array(subject, { minLength: 1, maxLength: 10 }),
  length: fc.constantFrom(4, 700, 9000, 30_000),
  pauseMs: fc.constantFrom(0, 1, 10),
});
const remove = fc.record({ kind: kind('remove'), server, subject });
const subscribe = fc.record({
  kind: kind('subscribe'),
  subscriber,
  pattern: fc.constantFrom('>', '>', 'a', 'a.*', 'a.>', '*.b', '*', 'b.a'),
  latest: fc.boolean(),
  isAwaited: fc.boolean(),
  hasCallbacks: fc.boolean(),
});
const read = fc.record({ kind: kind('read'), reader, count: fc.integer({ min: 1, max: 12 }) });
const unsubscribe = fc.record({ kind: kind('unsubscribe'), reader });
const freeze = fc.record({ kind: kind('freeze'), subscriber });
const heal = fc.record({ kind: kind('heal') });
const partition = fc.record({ kind: kind('partition'), durationMs: fc.constantFrom(300, 4200, 15_000) });
const restart = fc.record({ kind: kind('restart'), server, isKilled: fc.boolean() });
const list = fc.record({ kind: kind('list'), subscriber, servers: fc.constantFrom([0], [1], [0, 1], [1, 0]) });
/** Single operations, and the sequences that chance would rarely produce. */
const steps = fc.oneof<fc.Arbitrary<Operation[]>[]>(
  ...[publish, remove, subscribe, read, unsubscribe, partition, restart, list].map((each) =>
    fc.tuple<[Operation]>(each),
  ),
  fc.tuple(publish, read),
  fc.tuple(publish, remove, publish),
  fc.tuple(publish, subscribe, publish),
  fc.tuple(freeze, publish, publish, remove, publish, heal),
);

it.each([
  ['ipc', false],
  ['ipc', true],
  ['udp', false],
  ['udp', true],
] as const)(
  'subjects over %s agree with the model (keepLast: %s)',
  async (media, keepLast) => {
    const operations = fc.tuple(subscribe, fc.array(steps, { maxLength: 10 })).map((parts) => parts.flat(2));
    const property = fc.asyncProperty(operations, fc.nat(1000), async (each, seed) => {
      expect(await new SubjectRun({ media, keepLast, seed }).run(each)).toEqual([]);
    });
    await fc.assert(property, { numRuns: 30 });
  },
  300_000,
);
