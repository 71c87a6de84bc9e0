// SPDX-License-Identifier: Apache-2.0
/**
 * Front end for SBE messages as table rows: `message(archive, 6, 'ReplayRequest', { recordingId: i64.at(16), … }, { doc
 * })`. Rows are laid out in order, without implied padding. A stated offset (`i64.at(16)`) is compared with the
 * computed one; `gap()` skips bytes. Used when code is generated and by tests, never at run time.
 */
import {
  type Block,
  type Data,
  ENCODING_LENGTH,
  type Encoding,
  type Enumeration,
  type Field,
  type FieldType,
  type Group,
  type Message,
  type Schema,
  STANDARD_GROUP_HEADER,
  STANDARD_HEADER,
} from '../../packages/sbe/src/model/model.ts';

/** What a getter returns for a field that an older sender does not have, if the row specifies no other value. */
const NO_ABSENT_VALUE = '';

/** What every kind of row can state. */
interface RowInfo {
  readonly doc: string;
  readonly sinceVersion: number;
  readonly statedOffset: number | undefined;
  readonly absent: string;
  readonly isOptional: boolean;
}

const NO_INFO: RowInfo = {
  doc: '',
  sinceVersion: 0,
  statedOffset: undefined,
  absent: NO_ABSENT_VALUE,
  isOptional: false,
};

/** The null values on the wire, unless a schema specifies others. */
const NULL_VALUES: Readonly<Partial<Record<Encoding, string>>> = {
  u8: '255',
  i32: '-2147483648',
  i64: '-9223372036854775808',
};

/** The kind of a row. Immutable: each refinement is a new one. */
class Row<T> {
  readonly type: T;
  readonly info: RowInfo;

  constructor(type: T, info: RowInfo = NO_INFO) {
    this.type = type;
    this.info = info;
  }

  /** States the offset in bytes from the start of the block. Generation fails if the rows before it contradict it. */
  at(statedOffset: number): Row<T> {
    return new Row(this.type, { ...this.info, statedOffset });
  }

  /** Sets the description: meaning, unit, range, special values. */
  about(doc: string): Row<T> {
    return new Row(this.type, { ...this.info, doc });
  }

  /** Messages of older schema versions do not have the field. */
  since(sinceVersion: number): Row<T> {
    return new Row(this.type, { ...this.info, sinceVersion });
  }

  /** What the getter returns if the sender's version does not have the field, or if an optional field has no value. */
  absent(value: number | bigint | boolean): Row<T> {
    return new Row(this.type, { ...this.info, absent: typeof value === 'bigint' ? `${value}n` : `${value}` });
  }

  /** The sender can leave the field without a value. */
  optional(): Row<T> {
    return new Row(this.type, { ...this.info, isOptional: true });
  }
}

interface Gap {
  readonly kind: 'gap';
  readonly length: number;
}

interface DataRow {
  readonly kind: 'data';
  readonly encoding: 'ascii' | 'bytes';
}

interface GroupRow {
  readonly kind: 'group';
  readonly rows: Rows;
}

/** A field whose type has its own encoding. */
type Number = Extract<FieldType, { readonly kind: 'number' | 'bigint' | 'boolean' | 'enum' }> & {
  readonly encoding: Encoding;
};

export type Rows = Readonly<Record<string, Row<Number> | Row<Gap> | Row<DataRow> | Row<GroupRow>>>;

const number = (encoding: Encoding, withExact = false): Row<Number> =>
  new Row<Number>({ kind: 'number', encoding, withExact });

export const u8 = number('u8');
export const i32 = number('i32');
/** A number in the API, exact to 2^53. */
export const i64 = number('i64');
/** A number in the API, exact to 2^53. A second getter, `<name>Exact`, returns a bigint with all 64 bits. */
export const exact64 = number('i64', true);
/**
 * A value that a peer chooses freely. It is a number up to 2^53 and a bigint beyond, so it is never rounded, and `===`
 * compares it.
 */
export const chosen64 = new Row<Number>({ kind: 'number', encoding: 'i64', withExact: false, isWide: true });
/** All 64 bits, a bigint in the API. */
export const opaque64 = new Row<Number>({ kind: 'bigint', encoding: 'i64', withNumber: false });
/** An i32 that is 1 for true and 0 for false. */
export const boolean32 = new Row<Number>({ kind: 'boolean', encoding: 'i32' });
/** ASCII text after its length. */
export const ascii = new Row<DataRow>({ kind: 'data', encoding: 'ascii' });
/** Bytes after their length. */
export const varBytes = new Row<DataRow>({ kind: 'data', encoding: 'bytes' });
/** `length` unused bytes. */
export const gap = (length: number): Row<Gap> => new Row<Gap>({ kind: 'gap', length });
/** A repeating group with these rows in each element. */
export const group = (rows: Rows): Row<GroupRow> => new Row<GroupRow>({ kind: 'group', rows });
/** A value of an enumeration. */
export const one = ({ name }: Enumeration): Row<Number> =>
  new Row<Number>({ kind: 'enum', encoding: 'i32', name, isOpen: true }).about(`One of ${name}.`);

export interface AboutSchema {
  readonly id: number;
  readonly version: number;
  readonly doc: string;
  readonly source: string;
  /** Bytes; more than 8 if the header has fields after the four standard ones. */
  readonly headerLength?: number;
}

/** Describes what the messages of one schema share. */
export function schema(name: string, about: AboutSchema): Schema {
  const { id, version, doc, source, headerLength = STANDARD_HEADER.length } = about;
  const header = { ...STANDARD_HEADER, length: headerLength };
  return { name, id, version, doc, source: `@source ${source}`, isLittleEndian: true, isUserSchema: false, header };
}

/** Describes an enumeration that is encoded as an i32. */
export function enumeration(name: string, values: Readonly<Record<string, number>>, doc: string): Enumeration {
  const rows = Object.entries(values).map(([valueName, value]) => ({ name: valueName, value: String(value), doc: '' }));
  return { kind: 'sbe-enum', name, doc, encoding: 'i32', values: rows };
}

export interface AboutMessage {
  readonly doc: string;
  /** First schema version that has the message. */
  readonly since?: number;
  /** Whether the code has constants for the offsets of the fields. */
  readonly withOffsets?: boolean;
  /** States the length of the block where it is longer than its fields. */
  readonly blockLength?: number;
}

/** Describes a message. With `first`, those rows come before the others. */
export function message(
  schema: Schema,
  templateId: number,
  name: string,
  first: Rows,
  rows: Rows,
  about: AboutMessage,
): Message;
export function message(schema: Schema, templateId: number, name: string, rows: Rows, about: AboutMessage): Message;
export function message(
  schema: Schema,
  templateId: number,
  name: string,
  ...rest: [Rows, Rows, AboutMessage] | [Rows, AboutMessage]
): Message {
  const [first, rows, about] = rest.length === 3 ? rest : ([{}, ...rest] as const);
  const block = layOut(name, [...Object.entries(first), ...Object.entries(rows)], about.blockLength);
  const { doc, since = 0, withOffsets = false } = about;
  return { kind: 'sbe-message', schema, name, templateId, sinceVersion: since, doc, withOffsets, ...block };
}

function layOut(where: string, rows: readonly [string, Rows[string]][], statedLength?: number): Block {
  const fields: Field[] = [];
  const groups: Group[] = [];
  const data: Data[] = [];
  let offset = 0;
  for (const [name, { type, info }] of rows) {
    const path = `${where}.${name}`;
    const { doc, sinceVersion, statedOffset, absent, isOptional } = info;
    check(statedOffset === undefined || statedOffset === offset, `${path}: stated offset=${statedOffset} is ${offset}`);
    if (type.kind === 'data') {
      data.push({ name, encoding: type.encoding, lengthEncoding: 'u32', doc, sinceVersion });
    } else if (type.kind === 'group') {
      check(data.length === 0, `${path}: groups come before variable-length data`);
      const block = layOut(path, Object.entries(type.rows));
      groups.push({ name, doc, sinceVersion, header: STANDARD_GROUP_HEADER, ...block });
    } else {
      check(groups.length + data.length === 0, `${path}: fixed fields come before groups and variable-length data`);
      const length = type.kind === 'gap' ? type.length : ENCODING_LENGTH[type.encoding];
      if (type.kind !== 'gap') {
        const canBeAbsent = sinceVersion > 0 || isOptional;
        check(
          !canBeAbsent || absent !== NO_ABSENT_VALUE,
          `${path}: a field with since() or optional() states absent()`,
        );
        const nullValue = isOptional ? NULL_VALUES[type.encoding] : undefined;
        fields.push({ name, type, offset, length, doc, sinceVersion, absent, nullValue });
      }
      offset += length;
    }
  }
  const blockLength = statedLength ?? offset;
  check(blockLength >= offset, `${where}: stated blockLength=${blockLength} is shorter than the fields: ${offset}`);
  return { blockLength, fields, constants: [], groups, data };
}

function check(condition: boolean, message: string): asserts condition {
  if (!condition) {
    throw new Error(`message ${message}`);
  }
}
