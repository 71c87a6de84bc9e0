// SPDX-License-Identifier: Apache-2.0
/** The field types of built-in calls. Each checks a client's value, and has a description for errors and docs. */
import { isValidName, MAX_NAME_LENGTH } from '@aeron/base/internal';

const MAX_PREVIEW_LENGTH = 60;

export const NAME_RULE = `1 to ${MAX_NAME_LENGTH} characters`;

export type JsonSchema = Readonly<Record<string, unknown>>;

export interface Field<Value = unknown> {
  /** Describes what is expected, for errors and for the reference page. */
  readonly doc: string;
  readonly accepts: (value: unknown) => value is Value;
  /** The JSON Schema for a gateway's OpenAPI document. */
  readonly schema: JsonSchema;
}

export type Fields = Readonly<Record<string, Field>>;
export type ValueOf<Kind> = Kind extends Field<infer Value> ? Value : never;
export type ValuesOf<Named extends Fields> = { readonly [Name in keyof Named]: ValueOf<Named[Name]> };

export function isCount(value: unknown): boolean {
  return typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;
}

function isMap(value: unknown): value is Readonly<Record<string, unknown>> {
  return Object.prototype.toString.call(value) === '[object Object]';
}

/** Creates a field type. `accepts` must return true only for values of type `Value`. */
export function field<Value>(doc: string, accepts: (value: unknown) => boolean, schema: JsonSchema = {}): Field<Value> {
  return { doc, schema, accepts: accepts as Field<Value>['accepts'] };
}

export const COUNT = field<number>('an integer', isCount, {
  type: 'integer',
  minimum: 0,
  maximum: Number.MAX_SAFE_INTEGER,
});
export const NAME = field<string>(`a name of ${NAME_RULE}`, isValidName, {
  type: 'string',
  minLength: 1,
  maxLength: MAX_NAME_LENGTH,
});
export const FLAG = field<boolean>('true or false', (value) => typeof value === 'boolean', { type: 'boolean' });
export const BYTES = field<Uint8Array>('bytes', (value) => value instanceof Uint8Array);

export function between(min: number, max = Number.POSITIVE_INFINITY): Field<number> {
  const doc = `an integer from ${min}${Number.isFinite(max) ? ` to ${max}` : ''}`;
  const schema = { type: 'integer', minimum: min, maximum: Math.min(max, Number.MAX_SAFE_INTEGER) };
  return field(doc, (value) => COUNT.accepts(value) && value >= min && value <= max, schema);
}

export function stringUpTo(maxLength: number): Field<string> {
  return field(
    `a string of up to ${maxLength} characters`,
    (value) => typeof value === 'string' && value.length <= maxLength,
    { type: 'string', maxLength },
  );
}

export function matching(doc: string, pattern: RegExp): Field<string> {
  return field(doc, (value) => typeof value === 'string' && pattern.test(value), {
    type: 'string',
    pattern: pattern.source,
  });
}

export function oneOf<const Word extends string>(...words: readonly Word[]): Field<Word> {
  return field(words.map((word) => `"${word}"`).join(' or '), (value) => words.some((word) => word === value), {
    enum: words,
  });
}

export function either<Kinds extends readonly Field[]>(...kinds: Kinds): Field<ValueOf<Kinds[number]>> {
  return field(kinds.map(({ doc }) => doc).join(' or '), (value) => kinds.some((kind) => kind.accepts(value)), {
    anyOf: kinds.map(({ schema }) => schema),
  });
}

export function orNull<Value>(kind: Field<Value>): Field<Value | null> {
  return field(`nil or ${kind.doc}`, (value) => value === null || kind.accepts(value), {
    anyOf: [kind.schema, { type: 'null' }],
  });
}

export function listOf<Value>(maxCount: number, item: Field<Value>): Field<readonly Value[]> {
  const doc = `a list of up to ${maxCount} items, each ${item.doc}`;
  return field(doc, (value) => Array.isArray(value) && value.length <= maxCount && value.every(item.accepts), {
    type: 'array',
    maxItems: maxCount,
    items: item.schema,
  });
}

/** Creates the field type of a map that must have all of these fields, and no others. */
export function mapOf<Named extends Fields>(fields: Named): Field<ValuesOf<Named>> {
  return field(
    `{ ${Object.keys(fields).join(', ')} }`,
    (value) => fieldProblemOf(fields, value) === undefined,
    objectSchemaOf(fields, Object.keys(fields)),
  );
}

/** Creates the field type of a map that may have any of these fields, and no others. */
export function partialMapOf<Named extends Fields>(fields: Named): Field<Partial<ValuesOf<Named>>> {
  const known = new Map(Object.entries(fields));
  return field(
    `a map with any of ${Object.keys(fields).join(', ')}`,
    (value) => isMap(value) && Object.entries(value).every(([name, item]) => known.get(name)?.accepts(item)),
    objectSchemaOf(fields, []),
  );
}

function objectSchemaOf(fields: Fields, required: readonly string[]): JsonSchema {
  const properties = Object.fromEntries(Object.entries(fields).map(([name, { schema }]) => [name, schema]));
  return { type: 'object', properties, required, additionalProperties: false };
}

/** Validates an input. Returns an error message for the first unknown, missing or invalid field, or undefined. */
export function fieldProblemOf(fields: Fields, input: unknown): string | undefined {
  if (!isMap(input)) {
    return `the input must be a map: input=${formatValue(input)}`;
  }
  for (const name in input) {
    if (!Object.hasOwn(fields, name)) {
      return `the input has an unknown field: field=${formatValue(name)}`;
    }
  }
  for (const name in fields) {
    const kind = fields[name];
    if (!kind?.accepts(input[name])) {
      return `missing or invalid input field: field=${name} value=${formatValue(input[name])}. Expected ${kind?.doc}`;
    }
  }
  return undefined;
}

/** Returns a short string for a value in an error message. A client's value may be long or deeply nested. */
function formatValue(value: unknown): string {
  return typeof value === 'object' && value !== null
    ? Object.prototype.toString.call(value)
    : String(value).slice(0, MAX_PREVIEW_LENGTH);
}
