// SPDX-License-Identifier: Apache-2.0
/** Emits the code that prevents invalid messages. That code checks values and versions, and zeroes unused bytes. */
import type { Field } from '../model/model.ts';
import { emitOffset, is64Bit } from '../model/numbers.ts';
import { ifOlderThan } from './source-text.ts';

const FLOAT_CHECKS: Readonly<Record<string, string>> = { f32: 'checkFloat', f64: 'checkDouble' };

/**
 * Emits an expression that checks a single value or an array element, and evaluates to the value to write.
 *
 * @param owner an expression for the name of the message, group or composite, for use in error messages.
 * @returns undefined for a field without checks.
 */
export function emitCheckedValue(
  { name, type, range, nullValue }: Field,
  owner: string,
  value: string,
): string | undefined {
  if (range === undefined) {
    return undefined;
  }
  const checkArguments = `${owner}, '${name}', ${value}`;
  const limits = [range.min, range.max, ...(nullValue === undefined ? [] : [nullValue])];
  switch (type.kind) {
    case 'boolean':
      return `checkBoolean(${checkArguments})`;
    case 'char':
      return `checkChar(${checkArguments}, ${limits.join(', ')})`;
    case 'enum':
      return type.encoding === 'char'
        ? `checkEnum<string>(${checkArguments}, ${type.name}).charCodeAt(0)`
        : `checkEnum(${checkArguments}, ${type.name})`;
    case 'number':
    case 'bigint':
    case 'array':
      return is64Bit(type.encoding)
        ? `checkInt64(${checkArguments}, ${limits.join('n, ')}n)`
        : `${FLOAT_CHECKS[type.encoding] ?? 'checkInteger'}(${checkArguments}, ${limits.join(', ')})`;
    default:
      return undefined;
  }
}

/**
 * Emits an expression that checks the variable `element` of an array, and evaluates to the value to write. The null
 * value skips the range check, because an omitted optional array is read as an array of null values.
 */
export function emitCheckedElement(field: Field, owner: string): string {
  const { type, absent, range } = field;
  const checked = emitCheckedValue(field, owner, 'element') ?? 'element';
  if (absent === '' || type.kind !== 'array') {
    return checked;
  }
  const nullLiteral = `${range?.nullValue}${is64Bit(type.encoding) ? 'n' : ''}`;
  return is64Bit(type.encoding) && !type.isBigint
    ? `element === Number(${nullLiteral}) ? ${nullLiteral} : ${checked}`
    : `Object.is(element, ${nullLiteral}) ? element : ${checked}`;
}

/**
 * Emits the statements with which `toObject` validates one field of its result, the generated variable `values`. These
 * are the same checks as in the field's setter. Some fields need none: a composite checks its own members, and bytes,
 * booleans and sets can't be out of range.
 */
export function emitToObjectChecks(field: Field, owner: string): string[] {
  const { name, type, length, absent, flags } = field;
  const value = `values.${name}`;
  if (type.kind === 'text') {
    return [`checkDecodedText(${owner}, '${name}', ${value}, ${length}, '${type.encoding}');`];
  }
  if (type.kind === 'array') {
    return [`for (const element of ${value}) {`, `void (${emitCheckedElement(field, owner)});`, '}'];
  }
  if (flags !== undefined) {
    return [];
  }
  const checked = type.kind === 'boolean' ? undefined : emitCheckedValue(field, owner, value);
  const checks = [...(checked === undefined ? [] : [`${checked};`]), ...newerValueChecks(field, owner, value)];
  return absent === 'undefined' && checks.length > 0 ? [`if (${value} !== undefined) {`, ...checks, '}'] : checks;
}

/** Emits an expression that masks out the flags that were added after the message's schema version. */
export function withoutNewerFlags({ type, flags, newerValues = [] }: Field, bits: string): string {
  if (flags === undefined || newerValues.length === 0) {
    return bits;
  }
  const suffix = type.kind === 'bigint' ? 'n' : '';
  const masks = newerValues.map(
    ({ value, sinceVersion }) => `(this.actingVersion < ${sinceVersion} ? ${value}${suffix} : 0${suffix})`,
  );
  const masked = `(${bits} & ~(${masks.join(' | ')}))`;
  return type.kind === 'bigint' ? masked : `(${masked} >>> 0)`;
}

/**
 * Emits the statement that throws if a member is used in a message whose version does not have that member. Emits
 * nothing if all versions have the member.
 */
export function versionCheck({ name, sinceVersion }: Pick<Field, 'name' | 'sinceVersion'>, owner: string): string[] {
  return sinceVersion === 0 ? [] : [`checkVersion(${owner}, '${name}', this.actingVersion, ${sinceVersion});`];
}

/** Emits the statement that throws if a non-empty `value` is given for a member that the message's version lacks. */
export function emitAbsentMemberCheck(
  { name, sinceVersion, flags }: Pick<Field, 'name' | 'sinceVersion' | 'flags'>,
  owner: string,
  value: string,
): string {
  const valueOrUndefined = flags === undefined ? value : `Number(${value}) === 0 ? undefined : ${value}`;
  return `checkAbsent(${owner}, '${name}', ${valueOrUndefined}, this.actingVersion, ${sinceVersion});`;
}

/**
 * Emits the start of a setter. If the message's version does not have the member, the setter accepts only an empty
 * value, and writes nothing.
 */
export function setterGuard(member: Pick<Field, 'name' | 'sinceVersion' | 'flags'>, owner: string): string[] {
  return ifOlderThan(member.sinceVersion, emitAbsentMemberCheck(member, owner, 'value'), 'return;');
}

/** Emits the setter statements that reject enumeration values and flags that are newer than the message's version. */
export function newerValueChecks({ name, flags, newerValues = [] }: Field, owner: string, value = 'value'): string[] {
  return newerValues.flatMap((newer) => [
    `if (this.actingVersion < ${newer.sinceVersion} && ${flags === undefined ? `${value} === ${newer.value}` : `hasFlag(${value}, ${newer.value}n)`}) {`,
    `checkVersion(${owner}, '${name}=${newer.name}', this.actingVersion, ${newer.sinceVersion});`,
    '}',
  ]);
}

/** Emits statements that zero all bytes outside the `usedRanges` ranges. */
export function clearGaps(
  usedRanges: readonly Pick<Field, 'offset' | 'length'>[],
  length: number,
  receiver = 'this.',
): string[] {
  const statements: string[] = [];
  let end = 0;
  for (const next of [...usedRanges, { offset: length, length: 0 }].sort((a, b) => a.offset - b.offset)) {
    if (next.offset > end) {
      statements.push(`${receiver}buffer.setMemory(${emitOffset(`${receiver}offset`, end)}, ${next.offset - end}, 0);`);
    }
    end = Math.max(end, next.offset + next.length);
  }
  return statements;
}
