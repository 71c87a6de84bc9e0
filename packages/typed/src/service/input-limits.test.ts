// SPDX-License-Identifier: Apache-2.0
/** The checks of an input run in the order of their cost, in the log, before the log, and for queries. */
import type { AtomicBuffer } from '@aeron/core';
import { defineService } from '@aeron/thin-client/definition/service-definition';
import { encode, ignoresValue, type Schema, UNDECODED_INPUT } from '@aeron/thin-client/internal';
import * as v from 'valibot';
import { codeOf, TestService, textOf } from './fixtures/test-service.ts';
import { decodeMessage } from './typed-service.ts';

const Line = v.object(Object.fromEntries(Array.from({ length: 100 }, (_, index) => [`field${index}`, v.string()])));
const nested = (depth: number): unknown => (depth === 0 ? null : { next: nested(depth - 1), kind: 'or' });

/** @returns the outcome of the input on each of the four ways to a schema. */
function outcomesOf(schema: Schema, input: unknown, { caller = 'ann', limits = {} } = {}) {
  const definition = defineService({ version: 1, limits })
    .command('put', schema, () => 1)
    .query('get', schema, () => 1)
    .allow('get', (context) => context.caller === 'ann')
    .allow('*', (context) => context.caller === 'ann');
  const client = new TestService(definition).connect(caller);
  return [
    client.log(client.command('put', input)).outcome,
    client.validate(client.command('put', input)).outcome ?? { code: null, result: 1 },
    client.askLeader(client.query('get', input)),
    client.askStandby(client.query('get', input)),
  ];
}

const refusals = (text: string) => Array(4).fill(expect.stringContaining(text));

it('the size comes before the permission, and the permission before the schema', () => {
  const check = jest.fn(() => true);
  const codesOf = (count: number, caller: string) =>
    outcomesOf(v.custom(check), Array(count).fill({}), { caller }).map(codeOf);
  expect(codesOf(10_000, 'eve')).toEqual(refusals('INVALID_INPUT'));
  expect(codesOf(9999, 'eve')).toEqual(refusals('FORBIDDEN'));
  expect(check).not.toHaveBeenCalled();
  expect(codesOf(9999, 'ann')).toEqual(Array(4).fill('ok'));
});

it('a service declares its own limit', () => {
  const limits = { maxInputValues: 3 };
  expect(outcomesOf(v.any(), { a: [1, 2] }, { limits }).map(textOf)).toEqual(refusals('maxInputValues=3'));
});

it('only a permission that has no way to its value is asked without it', () => {
  const ignores = (source: string) => ignoresValue(new Function(`return ${source}`)());
  const blind = ['() => 1', 'a=>a', '({ caller, state: { users } }) => 1', 'function may(a) {}'];
  const seeing = ['(a, b) => 1', '(a, b = 1) => 1', '({a}, {b} = {}) => 1', '(...all) => 1'];
  const hidden = ['function (a) { return arguments[1] }', '((a, b = 1) => 1).bind()'];
  expect([...blind, ...seeing, ...hidden].filter(ignores)).toEqual(blind);
});

it('Valibot stops at the first issue of a large input, and any other library after a number of reads', () => {
  const lines = v.array(Line);
  const other: Schema = { '~standard': { version: 1, validate: lines['~standard'].validate } };
  const [input, limits] = [Array(999).fill({}), { maxInputValues: 1000 }];
  expect(outcomesOf(lines, input, { limits }).map(textOf)).toEqual(refusals('0.field0'));
  expect(outcomesOf(other, input, { limits }).map(textOf)).toEqual(refusals('maxReads=20000'));
});

it('a recursive union does not double its work for each level', () => {
  const next = v.lazy(() => Filter);
  const Filter: v.GenericSchema = v.nullable(
    v.union(['and', 'or'].map((kind) => v.object({ next, kind: v.literal(kind) }))),
  );
  expect(outcomesOf(Filter, nested(8)).map(codeOf)).toEqual(Array(4).fill('ok'));
  expect(outcomesOf(Filter, nested(18)).map(textOf)).toEqual(refusals('too many reads'));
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
  expect(outcomesOf(Term, tree(depth)).map(codeOf)).toEqual(refusals('INVALID_INPUT'));
  expect(runCount).toBeLessThan(4 * 2000);
});

it('a schema for records does not check each byte of a byte array, and one for bytes gets real bytes', () => {
  const check = jest.fn(() => false);
  const bytes = new Uint8Array(5000);
  expect(outcomesOf(v.record(v.string(), v.custom(check)), bytes).map(textOf)).toEqual(refusals('too many reads'));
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
  expect(outcomesOf(schema, [long, short]).map(textOf)).toEqual(refusals('too many reads'));
});

it('the bytes of a call get no new prototype, which only a full collection would free', () => {
  const prototypes = new Set<unknown>();
  const schema = v.custom((bytes) => prototypes.add(Object.getPrototypeOf(bytes)).size > 0);
  outcomesOf(schema, new Uint8Array(5000));
  const { size } = prototypes;
  outcomesOf(schema, new Uint8Array(6000));
  expect(prototypes.size).toBe(size);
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
])('an input of %s is not decoded, but its call can be answered', (_, input) => {
  const bytes = Buffer.concat([encode([2, 7, 'get', 0]).subarray(0, -1), input]);
  expect(decodeMessage({ bytes } as unknown as AtomicBuffer, 0, bytes.length)).toEqual([2, 7, 'get', UNDECODED_INPUT]);
});
