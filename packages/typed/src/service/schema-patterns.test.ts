// SPDX-License-Identifier: Apache-2.0
import { defineService } from '@aeron/thin-client';
import * as v from 'valibot';
import { checkPatterns } from './schema-patterns.ts';

/** The patterns are built from strings, because the repository's own rules reject them as literals. */
const patternOf = (source: string, flags = ''): RegExp => new RegExp(source, flags);
const WORDS = patternOf('^(\\w+\\s?)*$');
const textOf = (pattern: RegExp) => v.pipe(v.string(), v.regex(pattern));
const words = textOf(WORDS);
const plain = defineService({ version: 1 });
const check = (schema: unknown) => checkPatterns(plain.command('rename', schema as never, () => 1).rules, {});
const rejection = (fields: object) => ({ name: 'ConfigurationError', fields });

it.each([
  ['^(\\w+\\s?)*$', ''],
  ['^(\\w+\\s?)*$', 'iu'],
  ['^(\\w+\\s?){1,40}$', ''],
  ['^(\\w+\\s?){1,8}$', ''],
  ['^((a|a){8}){8}$', ''],
  ['^(\\w{1,5000}\\s?)*$', ''],
  ['^(x[^x]{0,6000})*(\\w|\\d)+$', ''],
  ['^(\\p{L}+ ?)*$', 'u'],
  ['^(a|a)*$', ''],
  ['^(a|A)*$', 'i'],
  ['^(\\w|\\d)+$', ''],
  ['^(a|ab|b)*$', ''],
  ['^(a|aa)+$', ''],
  ['^(\\w|\\d)+$', 'v'],
  ['^(\\p{L}|\\w)+$', 'u'],
  ['^((ab)+)+$', ''],
  ['^(x(\\w|\\d))+$', ''],
  ['^(.*,)*x$', ''],
  ['^(?=(\\w|\\d)+$)', ''],
])('rejects the pattern /%s/%s', async (source, flags) => {
  const pattern = patternOf(source, flags);
  await expect(check(textOf(pattern))).rejects.toMatchObject(rejection({ name: 'rename', pattern: String(pattern) }));
});

it.each([
  '^\\w+(\\s\\w+)*$',
  '^(a|b|cd)*$',
  '^(a|A)*$',
  '^"([^"\\\\]|\\\\.)*"$',
  '^(\\d{1,3}\\.){3}\\d{1,3}$',
  '^((25[0-5]|2[0-4]\\d|[01]?\\d\\d?)\\.){3}\\d+$',
  '^(\\w+ ){1,8}$',
  '^(\\w{1,5000} )*$',
  '^(a?b?c)*$',
  '^((?!ab).|ab)*$',
  '^\\s*(ab)*\\s*$',
  '^(\\w)(-\\1)*$',
])('accepts the pattern /%s/', (source) => check(textOf(patternOf(source))));

it('accepts all built-in patterns of Valibot', () =>
  check(v.tuple(Object.values<unknown>(v).flatMap((each) => (each instanceof RegExp ? [textOf(each)] : [])))));

const tree = (): v.GenericSchema => v.object({ left: v.lazy(tree), right: v.lazy(tree), name: v.lazy(() => words) });
const chain = (length: number): v.GenericSchema => (length === 0 ? words : v.lazy(() => chain(length - 1)));
const arkJson = { value: { pattern: [WORDS.source] } };
const arkAlias = { kind: 'alias', resolution: { json: arkJson, references: [] as unknown[] } };
arkAlias.resolution.references.push(arkAlias);
const standard = { '~standard': words['~standard'] };

it.each<[string, unknown]>([
  ['nested schemas', v.object({ all: v.array(v.optional(v.union([v.number(), v.record(words, v.null())]))) })],
  ['an endless lazy schema', tree()],
  ['the form of Zod 4', Object.defineProperty({ ...standard }, '_zod', { value: { def: { pattern: WORDS } } })],
  ['the form of ArkType', Object.assign(() => 1, standard, { json: arkJson })],
  ['a cyclic scope of ArkType', Object.assign(() => 1, standard, { json: {}, references: [arkAlias] })],
  ['a long chain of lazy schemas', chain(20)],
])('finds a pattern in %s', (_, schema) => expect(check(schema)).rejects.toMatchObject(rejection({ name: 'rename' })));

it.each([
  ['query', plain.query('a', words, () => 1)],
  ['timer', plain.timer('a', words, () => undefined)],
  ['event', defineService({ version: 1, events: { a: words } })],
  ['error', defineService({ version: 1, errors: { a: words } })],
  ['topic', defineService({ version: 1, topics: true, publishes: { a: words } })],
  [
    'command',
    plain
      .command('a', words, () => 1)
      .upgrade({ version: 2 })
      .command('a', v.string(), () => 1),
  ],
])('checks the schema of each %s, unless the pattern is listed', async (kind, { rules }) => {
  const other = { uncheckedPatterns: [patternOf(WORDS.source, 'i')] };
  await expect(checkPatterns(rules, other)).rejects.toMatchObject(rejection({ kind, name: 'a' }));
  await checkPatterns(rules, { uncheckedPatterns: [patternOf(WORDS.source)] });
});

it.each([true, WORDS, [WORDS.source], null])('rejects uncheckedPatterns=%p', (uncheckedPatterns) =>
  expect(checkPatterns(plain.rules, { uncheckedPatterns } as never)).rejects.toThrow('uncheckedPatterns='),
);
