// SPDX-License-Identifier: Apache-2.0
/** The checks of an input run in the order of their cost, in the log, before the log, and for queries. */
import type { AtomicBuffer } from '@aeron/core';
import { defineService } from '@aeron/service-protocol/definition/service-definition';
import {
  encode,
  requireBoundedValidation,
  type Schema,
  schemaHashOf,
  UNDECODED_INPUT,
} from '@aeron/service-protocol/internal';
import * as v from 'valibot';
import { codeOf, TestService, textOf } from './fixtures/test-service.ts';
import { decodeMessage } from './typed-service.ts';

const Line = v.object(Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`field${index}`, v.string()])));
const nested = (depth: number): unknown => (depth === 0 ? null : { next: nested(depth - 1), kind: 'or' });

/** @returns the outcome of the input on each of the four paths to a schema. */
function outcomesOf(schema: Schema, input: unknown, { caller = 'ann', limits = {} } = {}) {
  const definition = defineService({ version: 1, limits })
    .command('put', schema, () => 1)
    .query('get', schema, () => 1)
    .allow('get', (context) => context.caller === 'ann')
    .allow('put', (context) => context.caller === 'ann');
  const client = new TestService(definition).connect(caller);
  return [
    client.log(client.command('put', input)).outcome,
    client.validate(client.command('put', input)).outcome ?? { code: null, result: 1 },
    client.askLeader(client.query('get', input)),
    client.askStandby(client.query('get', input)),
  ];
}

const rejections = (text: string) => Array(4).fill(expect.stringContaining(text));

it('the size comes before the permission, and the permission before the schema', () => {
  const check = jest.fn(() => true);
  const codesOf = (count: number, caller: string) =>
    outcomesOf(v.custom(check), Array(count).fill({}), { caller }).map(codeOf);
  expect(codesOf(10_000, 'eve')).toEqual(rejections('INVALID_INPUT'));
  expect(codesOf(9999, 'eve')).toEqual(rejections('FORBIDDEN'));
  expect(check).not.toHaveBeenCalled();
  expect(codesOf(9999, 'ann')).toEqual(Array(4).fill('ok'));
});

it('a service declares its own limit', () => {
  const limits = { maxInputValues: 3 };
  expect(outcomesOf(v.any(), { a: [1, 2] }, { limits }).map(textOf)).toEqual(rejections('maxInputValues=3'));
});

describe('a permission', () => {
  const check = jest.fn(() => true);
  const service = defineService({ version: 1, events: { done: v.null() } }).command('put', v.custom(check), () => 1);

  it.each<[string, (context: { caller: string }) => boolean]>([
    ['an arrow function', ({ caller }) => caller === 'ann'],
    ['a rest parameter', (...all) => all[0].caller === 'ann'],
    ['a bound function', (({ caller }: { caller: string }) => caller === 'ann').bind(undefined)],
  ])('of allow comes before the schema in the log, also as %s', (_, permission) => {
    check.mockClear();
    const eve = new TestService(service.allow('put', permission).allowInput('put', () => true)).connect('eve');
    expect(codeOf(eve.attempt('put', 1))).toBe('FORBIDDEN');
    expect(check).not.toHaveBeenCalled();
  });

  it("of allowInput replaces '*', and adds to that of allow", () => {
    const byInput = service.allow('*', () => false).allowInput('put', (_, input) => input === 1);
    const codesOf = (definition: typeof service, caller: string) =>
      [1, 2].map((input) => codeOf(new TestService(definition).connect(caller).attempt('put', input)));
    const both = byInput.allow('put', ({ caller }) => caller === 'ann');
    expect([codesOf(byInput, 'eve'), codesOf(both, 'ann'), codesOf(both, 'eve')]).toEqual([
      ['ok', 'FORBIDDEN'],
      ['ok', 'FORBIDDEN'],
      ['FORBIDDEN', 'FORBIDDEN'],
    ]);
  });

  it('is rejected if it is declared with the wrong method', () => {
    expect(() => service.allow('put', (_, input) => input === undefined)).toThrow('use allowInput');
    expect(() => service.allowInput('done' as never, () => true)).toThrow('a command or a query: name=done');
  });

  it('has another schema hash with each method', () => {
    const hashes = [service, service.allow('put', () => true), service.allowInput('put', () => true)];
    expect(new Set(hashes.map(({ rules }) => schemaHashOf(rules))).size).toBe(3);
  });
});

describe('a long string', () => {
  const text = 'a'.repeat(3000);

  it.each<[string, unknown]>([
    ['alone', text],
    ['in a field', { text }],
    ['as the name of a field', { [text]: 1 }],
    ['in parts', Array(30).fill(text.slice(0, 100))],
  ])('is a large input %s, so Valibot stops at its first issue', (_, input) => {
    const later = jest.fn(() => true);
    const schema = v.pipe(
      v.unknown(),
      v.check(() => false),
      v.check(later),
    );
    expect(outcomesOf(schema, input).map(codeOf)).toEqual(rejections('INVALID_INPUT'));
    expect(later).not.toHaveBeenCalled();
  });

  const hostile = `${text}!`;
  const Slow = v.pipe(v.string(), v.regex(/^(a+)+$/));
  const quick = defineService({ version: 1 }).command('put', v.string(), () => 1);

  it('has a timeout on each path to a schema that is outside the log', () => {
    const slow = defineService({ version: 1 })
      .command('put', Slow, () => 1)
      .query('get', Slow, () => 1);
    const ann = new TestService(slow).connect('ann');
    const outcomes = [
      ann.validate(ann.command('put', hostile)).outcome,
      ann.validate(ann.command('put', hostile), { isDiskFull: true }).outcome,
      ann.askLeader(ann.query('get', hostile)),
      ann.askStandby(ann.query('get', hostile)),
      ann.log(ann.query('get', hostile)).outcome,
    ];
    expect(outcomes.map(textOf)).toEqual(
      Array(5).fill(expect.stringContaining('validation took too long: limitMs=103')),
    );
    expect([hostile, text].map((input) => ann.validateEarly(ann.command('put', input)))).toEqual([false, true]);
    expect(ann.lateResponses).toEqual([]);
  });

  it('must also be quick for a version that may start before it is in the log', () => {
    const service = new TestService(quick);
    service.replaceCode(quick.upgrade({ version: 2 }).command('put', Slow, () => 2));
    const ann = service.connect('ann');
    const passes = (input: string) => ann.validate(ann.command('put', input)).passes;
    expect([hostile, text, `!${text}`].map(passes)).toEqual([false, true, true]);
  });

  it('never runs without a timeout in a version that has not started, whose permission is unknown', () => {
    const check = jest.fn(() => true);
    const service = new TestService(quick);
    const guarded = quick.upgrade({ version: 2 }).command('put', v.custom(check), () => 2);
    service.replaceCode(guarded.allow('put', () => false));
    const ann = service.connect('ann');
    expect(ann.validate(ann.command('put', 'short')).passes).toBe(true);
    expect(check).not.toHaveBeenCalled();
  });
});

it('Valibot stops at the first issue of a large input, and any other library after a number of reads', () => {
  const lines = v.array(Line);
  const other: Schema = { '~standard': { version: 1, validate: lines['~standard'].validate } };
  const [input, limits] = [Array(999).fill({}), { maxInputValues: 1000 }];
  expect(outcomesOf(lines, input, { limits }).map(textOf)).toEqual(rejections('0.field0'));
  expect(outcomesOf(other, input, { limits }).map(textOf)).toEqual(rejections('maxReads=20000'));
});

it('a recursive union does not double its work for each level', () => {
  const next = v.lazy(() => Filter);
  const Filter: v.GenericSchema = v.nullable(
    v.union(['and', 'or'].map((kind) => v.object({ next, kind: v.literal(kind) }))),
  );
  expect(outcomesOf(Filter, nested(8)).map(codeOf)).toEqual(Array(4).fill('ok'));
  expect(outcomesOf(Filter, nested(18)).map(textOf)).toEqual(rejections('too many property reads'));
});

it.each([3, 4, 7])('a union of ten options collects few issues for an invalid tree of %d levels', (depth) => {
  let runCount = 0;
  const operand = v.lazy(() => {
    runCount++;
    return Term;
  });
  const Term: v.GenericSchema = v.union(
    [...'+-*/%<>=&|'].map((sign) => v.object({ left: operand, right: operand, sign: v.literal(sign) })),
  );
  const tree = (level: number): unknown => level > 0 && { left: tree(level - 1), right: tree(level - 1) };
  expect(outcomesOf(Term, tree(depth)).map(codeOf)).toEqual(rejections('INVALID_INPUT'));
  // The count is taken without the timeout, which starts the schema again if the machine is busy.
  runCount = 0;
  expect(() => requireBoundedValidation(Term, tree(depth), 10_000)).toThrow('invalid input');
  expect(runCount).toBeLessThan(2000);
});

it('a schema for records does not check each byte of a byte array, and one for bytes gets real bytes', () => {
  const check = jest.fn(() => false);
  const bytes = new Uint8Array(5000);
  expect(outcomesOf(v.record(v.string(), v.custom(check)), bytes).map(textOf)).toEqual(
    rejections('too many property reads'),
  );
  expect(check).not.toHaveBeenCalled();
  const Bytes = v.pipe(
    v.instance(Uint8Array),
    v.check((each) => ArrayBuffer.isView(each) && each.subarray(1).length === each.length - 1),
  );
  expect(outcomesOf(Bytes, bytes).map(codeOf)).toEqual(Array(4).fill('ok'));
});

it('each byte array of an input counts with its own length', () => {
  const [short, long] = [new Uint8Array(2), new Uint8Array(5000)];
  const schema = v.tuple([v.record(v.string(), v.number()), v.instance(Uint8Array)]);
  expect(outcomesOf(schema, [short, long]).map(codeOf)).toEqual(Array(4).fill('ok'));
  expect(outcomesOf(schema, [long, short]).map(textOf)).toEqual(rejections('too many property reads'));
});

it('the bytes of a call get no new prototype, which only a full collection would free', () => {
  const prototypes = new Set<unknown>();
  const schema = v.custom((bytes) => prototypes.add(Object.getPrototypeOf(bytes)).size > 0);
  outcomesOf(schema, new Uint8Array(5000));
  const { size } = prototypes;
  outcomesOf(schema, new Uint8Array(6000));
  expect(prototypes.size).toBe(size);
});

it.each([
  ['changes', (bytes: Uint8Array<ArrayBuffer>) => Number(bytes.fill((bytes[0] ?? 0) + 1).at(-1))],
  [
    'detaches',
    ({ buffer }: Uint8Array<ArrayBuffer>) => structuredClone(buffer, { transfer: [buffer] }).byteLength / 5000,
  ],
])('a schema that %s its bytes during the trial gets intact bytes afterwards', (_, transform) => {
  const schema = v.object({ bytes: v.pipe(v.instance(Uint8Array), v.transform(transform)) });
  const definition = defineService({ version: 1 }).command('put', schema, (_context, { bytes }) => bytes);
  expect(new TestService(definition).connect('ann').call('put', { bytes: new Uint8Array(5000) })).toBe(1);
});

it('a schema that fails on proxies still gets its input', () => {
  const cloning = v.pipe(
    v.any(),
    v.transform((input) => structuredClone(input)),
  );
  expect(outcomesOf(cloning, nested(8)).map(codeOf)).toEqual(Array(4).fill('ok'));
});

it.each([
  ['many objects', Buffer.from(encode(Array(140_000).fill({})))],
  ['deep arrays', Buffer.alloc(20_000, 0x91).fill(0, 19_999)],
  ['integer names, for which V8 reserves arrays', Buffer.from(encode(Array(2000).fill({ 1000: 0 })))],
  ['the names 2500, 1030 and 0 in this order', Buffer.from(`dc07d0${'83cd09c400cd0406000000'.repeat(2000)}`, 'hex')],
])('an input of %s is not decoded, but its call can get a response', (_, input) => {
  const bytes = Buffer.concat([encode([2, 7, 'get', 0]).subarray(0, -1), input]);
  expect(decodeMessage({ bytes } as unknown as AtomicBuffer, 0, bytes.length)).toEqual([2, 7, 'get', UNDECODED_INPUT]);
});
