// SPDX-License-Identifier: Apache-2.0
import {
  BYTES,
  between,
  COUNT,
  either,
  type Field,
  FLAG,
  fieldProblemOf,
  listOf,
  mapOf,
  matching,
  NAME,
  oneOf,
  orNull,
  partialMapOf,
  stringUpTo,
} from './fields.ts';

const FIELDS = { a: COUNT, b: FLAG };

it.each<[doc: string, kind: Field, accepted: unknown[], rejected: unknown[]]>([
  ['an integer', COUNT, [0, 2 ** 53 - 1], [-1, 0.5, 2 ** 53, Number.NaN, '1', null]],
  ['an integer from 2', between(2), [2, 2 ** 40], [1, 2.5, '3']],
  ['an integer from 2 to 4', between(2, 4), [2, 4], [1, 5]],
  [
    'a name of 1 to 255 characters',
    NAME,
    ['a', '😀', 'a'.repeat(255)],
    ['', 'a'.repeat(256), '\ud800', '\ufeffa', ['a']],
  ],
  ['true or false', FLAG, [true, false], [0, 'true', null]],
  ['bytes', BYTES, [Buffer.alloc(0)], ['a', [1]]],
  ['a string of up to 2 characters', stringUpTo(2), ['', 'ab'], ['abc', ['a']]],
  ['digits', matching('digits', /^\d+$/), ['12'], ['a', 12, ['12']]],
  ['"a" or "b"', oneOf('a', 'b'), ['a', 'b'], ['c', ['a']]],
  ['bytes or an integer', either(BYTES, COUNT), [Buffer.alloc(0), 1], ['a']],
  ['nil or an integer', orNull(COUNT), [null, 1], [undefined, 'a']],
  ['a list of up to 2 items, each an integer', listOf(2, COUNT), [[], [1, 2]], [[1, 2, 3], [1, 'a'], Buffer.of(1)]],
  ['{ a, b }', mapOf(FIELDS), [{ a: 1, b: true }], [{ a: 1 }, { a: 1, b: 1 }, { a: 1, b: true, toString: 1 }, null]],
  [
    'a map with any of a, b',
    partialMapOf(FIELDS),
    [{}, { b: true }],
    [{ a: 1, b: 1 }, { toString: 1 }, [], new Date(0), 1],
  ],
])('a field accepts only %s', (doc, kind, accepted, rejected) => {
  expect([kind.doc, [...accepted, ...rejected].filter(kind.accepts)]).toEqual([doc, accepted]);
});

const INTEGER = { type: 'integer', minimum: 0, maximum: 2 ** 53 - 1 };
const OBJECT = { type: 'object', properties: { a: INTEGER, b: { type: 'boolean' } }, additionalProperties: false };

it.each<[string, Field, object]>([
  ['a range', between(2, 4), { type: 'integer', minimum: 2, maximum: 4 }],
  ['an open range', between(2), { ...INTEGER, minimum: 2 }],
  ['a name', NAME, { type: 'string', minLength: 1, maxLength: 255 }],
  ['a string', stringUpTo(2), { type: 'string', maxLength: 2 }],
  ['a pattern', matching('letters', /^[a-z]+$/), { type: 'string', pattern: '^[a-z]+$' }],
  ['a choice', either(oneOf('a', 'b'), COUNT), { anyOf: [{ enum: ['a', 'b'] }, INTEGER] }],
  ['a value or nil', orNull(COUNT), { anyOf: [INTEGER, { type: 'null' }] }],
  ['a list', listOf(2, COUNT), { type: 'array', maxItems: 2, items: INTEGER }],
  ['a map', mapOf(FIELDS), { ...OBJECT, required: ['a', 'b'] }],
  ['a partial map', partialMapOf(FIELDS), { ...OBJECT, required: [] }],
])('the JSON schema of %s states its rules', (_, kind, schema) => {
  expect(kind.schema).toEqual(schema);
});

it.each<[unknown, RegExp]>([
  [null, /must be a map: input=null$/],
  [[1], /must be a map: input=\[object Array]$/],
  [{ ['x'.repeat(100)]: 1 }, /unknown field: field=x{60}$/],
  [{ a: 1 }, /field=b value=undefined\. Expected true or false$/],
  [{ a: { toString: 1 } }, /field=a value=\[object Object]/],
])('the problem with %j is described briefly', (input, problem) => {
  expect(fieldProblemOf(FIELDS, input)).toMatch(problem);
});
