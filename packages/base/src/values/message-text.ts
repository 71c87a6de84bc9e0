// SPDX-License-Identifier: Apache-2.0
/**
 * The text of log messages and errors. A caller passes values, and the text is built from them. So no code needs to
 * parse a value out of a sentence, where a space in a path or a peer's input would mislead the parser.
 */

/** The `name=value` pairs of a message, such as `{ peerId: 2, path: '/data/My Orders' }`. */
export type LogFields = Readonly<Record<string, string | number | boolean>>;

/** A message's text, together with its `name=value` pairs as structured data. */
export interface TextWithFields {
  /** The whole human-readable message. */
  readonly text: string;
  /** The message's machine-readable values. */
  readonly fields: LogFields;
}

/** The message of an error or a log line. A plain string has no fields, even if it contains `name=value`. */
export type MessageText = string | TextWithFields;

const NO_FIELDS: LogFields = /* @__PURE__ */ Object.freeze({});
const NAME_CHARACTER = /[\w.-]/;
/** Caches, for each template, the field name (`name=`) that precedes each interpolated value. */
const namesByTemplate = /* @__PURE__ */ new WeakMap<TemplateStringsArray, readonly (string | undefined)[]>();

class FieldMessage implements TextWithFields {
  readonly text: string;
  readonly fields: LogFields;

  constructor(text: string, fields: LogFields) {
    this.text = text;
    this.fields = fields;
  }

  toString(): string {
    return this.text;
  }
}

/**
 * A template tag for messages. Each `name=${value}` becomes a field, and a nested message adds its own fields. If a
 * name occurs twice, its first value wins. Only the literal parts of the template are searched for names, never the
 * values.
 *
 * ```ts
 * logger.log('FILE_CORRUPT', withFields`the catalog is corrupt: path=${path} offset=${offset}`);
 * ```
 */
export function withFields(literals: TemplateStringsArray, ...values: readonly unknown[]): TextWithFields {
  const names = namesByTemplate.get(literals) ?? literals.map(trailingFieldName);
  namesByTemplate.set(literals, names);
  const fields: Record<string, LogFields[string]> = {};
  let text = literals[0] ?? '';
  for (const [index, value] of values.entries()) {
    const name = names[index];
    if (name !== undefined && value !== undefined) {
      addField(fields, name, fieldValueOf(value));
    }
    if (hasFields(value)) {
      addFields(fields, value.fields);
    }
    text += `${hasFields(value) ? value.text : String(value)}${literals[index + 1]}`;
  }
  return new FieldMessage(text, fields);
}

/** Writes values as `name=value` pairs, for a caller that does not know their names in advance. */
export function describeFields(values: Readonly<Record<string, unknown>>): TextWithFields {
  const entries = Object.entries(values).map(([name, value]) => [name, fieldValueOf(value)] as const);
  return new FieldMessage(entries.map(([name, value]) => `${name}=${value}`).join(' '), Object.fromEntries(entries));
}

/** Joins messages as `join` joins strings, and keeps their fields. */
export function joinMessages(messages: readonly MessageText[], separator = ' '): TextWithFields {
  const fields: Record<string, LogFields[string]> = {};
  for (const message of messages) {
    addFields(fields, fieldsOf(message));
  }
  return new FieldMessage(messages.map(plainText).join(separator), fields);
}

/** Returns only the text of a message, for outputs without structured fields, such as a terminal or the network. */
export function plainText(message: MessageText): string {
  return hasFields(message) ? message.text : message;
}

/** The fields of a message. */
export function fieldsOf(message: MessageText): LogFields {
  return hasFields(message) ? message.fields : NO_FIELDS;
}

/** Checks the value's shape, because an object loses its class when it is posted to another thread. */
function hasFields(value: unknown): value is TextWithFields {
  return typeof value === 'object' && value !== null && 'fields' in value && 'text' in value;
}

function addFields(fields: Record<string, LogFields[string]>, added: LogFields): void {
  for (const [name, value] of Object.entries(added)) {
    addField(fields, name, value);
  }
}

function addField(fields: Record<string, LogFields[string]>, name: string, value: LogFields[string]): void {
  if (!Object.hasOwn(fields, name)) {
    fields[name] = value;
  }
}

/** Returns the field name that ends a literal, such as `path` for `path=`. Ignores CLI options like `--log-level=`. */
function trailingFieldName(literal: string): string | undefined {
  if (!literal.endsWith('=')) {
    return undefined;
  }
  let start = literal.length - 1;
  while (NAME_CHARACTER.test(literal[start - 1] ?? '')) {
    start--;
  }
  const name = literal.slice(start, -1);
  return /^[a-z]/.test(name) && /^[\s(]?$/.test(literal[start - 1] ?? '') ? name : undefined;
}

/** Converts a value to a field value that survives JSON serialization and transfer between threads. */
function fieldValueOf(value: unknown): LogFields[string] {
  if (typeof value === 'boolean' || Number.isFinite(value)) {
    return value as boolean | number;
  }
  if (typeof value === 'bigint' && Number.isSafeInteger(Number(value))) {
    return Number(value);
  }
  return hasFields(value) ? value.text : String(value);
}
