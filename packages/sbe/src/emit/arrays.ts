// SPDX-License-Identifier: Apache-2.0
/** Emits the properties of a field that has a fixed number of numbers. */
import { ENCODING_LENGTH, type Field, type FieldType, type Schema } from '../model.ts';
import { checkedValue, versionCheck } from './checks.ts';
import { nullIfEmpty } from './nulls.ts';
import { is64Bit, readBigint, readNumber, writeInt64, writeNumber } from './numbers.ts';
import { body, getter, setter } from './source-text.ts';

type ArrayType = Extract<FieldType, { readonly kind: 'array' }>;

/** All elements as an array, one element by its index, and a setter for all. */
export function arrayAccessors(field: Field, type: ArrayType, schema: Schema, at: string, owner: string): string[][] {
  const { name, doc, sinceVersion } = field;
  const { encoding, count, isBigint } = type;
  const { isLittleEndian } = schema;
  const element = isBigint ? 'bigint' : 'number';
  const elementAt = `${at} + arrayIndex(index, ${count}) * ${ENCODING_LENGTH[encoding]}`;
  const read =
    isBigint && is64Bit(encoding)
      ? readBigint(encoding, isLittleEndian, elementAt)
      : readNumber(encoding, isLittleEndian, elementAt);
  const checked = checkedValue(field, owner, 'element') ?? 'element';
  // An array that was left out is read as null values, which may lie outside of the range.
  const nullElement = `${field.range?.nullValue}${isBigint ? 'n' : ''}`;
  const allowsNull = field.absent !== '' && (isBigint || !is64Bit(encoding));
  const wire = allowsNull ? `Object.is(element, ${nullElement}) ? element : ${checked}` : checked;
  const to = `${at} + index * ${ENCODING_LENGTH[encoding]}`;
  const write = is64Bit(encoding)
    ? writeInt64(isLittleEndian, to, wire)
    : writeNumber(encoding, isLittleEndian, to, wire);
  const older = sinceVersion === 0 ? '' : `this.actingVersion < ${sinceVersion} ? [] : `;
  return [
    getter(
      name,
      `${element}[]`,
      `${older}Array.from({ length: ${count} }, (_, index) => this.${name}At(index))`,
      `${doc} All ${count} as a new array.`.trim(),
    ),
    setter(name, `readonly ${element}[]`, [
      ...versionCheck(field, owner),
      ...nullIfEmpty(field, schema),
      `for (const [index, element] of checkElements(${owner}, '${name}', value, ${count}, ${count}).entries()) {`,
      write,
      '}',
    ]),
    body(
      `${name}At(index: number): ${element}`,
      [...versionCheck(field, owner), `return ${read};`],
      `The one at \`index\` of \`${name}\`.`,
    ),
  ];
}
