// SPDX-License-Identifier: Apache-2.0
/** Emits the code that writes and detects the null value of an entire field, such as an omitted array or composite. */
import { ENCODING_LENGTH, type Encoding, type Field, type Schema } from '../model/model.ts';
import { emitOffset, is64Bit, readBigint, readNumber, writeInt64, writeNumber } from '../model/numbers.ts';

/** Describes a field as an array of numbers. `at` is a source expression for the offset of element `index`. */
function elementsOf({ type, offset, length, range }: Field) {
  const encoding: Encoding =
    'encoding' in type && type.kind !== 'text' && type.encoding !== 'char' ? type.encoding : 'u8';
  const count = length / ENCODING_LENGTH[encoding];
  const at = emitOffset('this.offset', offset) + (count === 1 ? '' : ` + index * ${ENCODING_LENGTH[encoding]}`);
  return { encoding, count, at, value: `${range?.nullValue}${is64Bit(encoding) ? 'n' : ''}` };
}

/** Emits the statement that writes the null value to a field, or to each of its elements. */
export function emitWriteNull(field: Field, { isLittleEndian }: Schema): string {
  if (field.type.kind === 'composite') {
    return `this.${field.name}${field.sinceVersion > 0 ? '?' : ''}.setNull();`;
  }
  const { encoding, count, at, value } = elementsOf(field);
  const write = is64Bit(encoding)
    ? writeInt64(isLittleEndian, at, value)
    : writeNumber(encoding, isLittleEndian, at, value);
  return count === 1 ? write : `for (let index = 0; index < ${count}; index++) {\n${write}\n}`;
}

/**
 * Emits the condition that is true if a member of a composite is newer than the message, or holds the null value as
 * {@link emitWriteNull} writes it.
 */
export function emitAbsentOrNullTest(field: Field, schema: Schema): string {
  const test = emitNullTest(field, schema);
  return field.sinceVersion === 0 ? test : `(this.actingVersion < ${field.sinceVersion} || ${test})`;
}

function emitNullTest(field: Field, { isLittleEndian }: Schema): string {
  if (field.type.kind === 'composite') {
    return field.sinceVersion > 0 ? `this.${field.name}?.isNull === true` : `this.${field.name}.isNull`;
  }
  const { encoding, count, at, value } = elementsOf(field);
  // A getter also returns an empty value for other bytes: a string ends at its first 0.
  if (field.type.kind === 'text' && value === '0') {
    return `this.${field.name} === ''`;
  }
  if (field.type.kind === 'number' && field.nullValue !== undefined) {
    return `this.${field.name} === undefined`;
  }
  const read = is64Bit(encoding) ? readBigint(encoding, isLittleEndian, at) : readNumber(encoding, isLittleEndian, at);
  const test = value === 'NaN' ? `Number.isNaN(${read})` : `${read} === ${value}`;
  return count === 1 ? test : `Array.from({ length: ${count} }).every((_, index) => ${test})`;
}

/** Emits the start of an optional array's setter, which writes null values if the given array is empty. */
export function nullIfEmpty(field: Field, schema: Schema): string[] {
  return field.absent === '' ? [] : ['if (value.length === 0) {', emitWriteNull(field, schema), 'return;', '}'];
}
