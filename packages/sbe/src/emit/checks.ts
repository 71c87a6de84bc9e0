// SPDX-License-Identifier: Apache-2.0
/** Emits what keeps wrong bytes off the wire: the checks of values and versions, and the clearing of unused bytes. */
import type { Field } from '../model/model.ts';
import { is64Bit, plus } from '../model/numbers.ts';

const FLOAT_CHECKS: Readonly<Record<string, string>> = { f32: 'checkFloat', f64: 'checkDouble' };

/**
 * An expression that checks a single value or an element of an array, and results in what goes on the wire.
 *
 * @param owner expression with the name of the message, group or composite, for errors.
 * @returns undefined for a field without checks.
 */
export function checkedValue(
  { name, type, range, nullValue }: Field,
  owner: string,
  value: string,
): string | undefined {
  if (range === undefined) {
    return undefined;
  }
  const subject = `${owner}, '${name}', ${value}`;
  const limits = [range.min, range.max, ...(nullValue === undefined ? [] : [nullValue])];
  switch (type.kind) {
    case 'boolean':
      return `checkBoolean(${subject})`;
    case 'char':
      return `checkChar(${subject}, ${limits.join(', ')})`;
    case 'enum':
      return type.encoding === 'char'
        ? `checkEnum<string>(${subject}, ${type.name}).charCodeAt(0)`
        : `checkEnum(${subject}, ${type.name})`;
    case 'number':
    case 'bigint':
    case 'array':
      return is64Bit(type.encoding)
        ? `checkInt64(${subject}, ${limits.join('n, ')}n)`
        : `${FLOAT_CHECKS[type.encoding] ?? 'checkInteger'}(${subject}, ${limits.join(', ')})`;
    default:
      return undefined;
  }
}

/** The statement that refuses to write a member into a message that is older than it; none if all versions have it. */
export function versionCheck({ name, sinceVersion }: Pick<Field, 'name' | 'sinceVersion'>, owner: string): string[] {
  return sinceVersion === 0 ? [] : [`checkVersion(${owner}, '${name}', this.actingVersion, ${sinceVersion});`];
}

/** Statements that write zeros where none of the `used` ranges is. */
export function clearGaps(
  used: readonly Pick<Field, 'offset' | 'length'>[],
  length: number,
  receiver = 'this.',
): string[] {
  const statements: string[] = [];
  let end = 0;
  for (const next of [...used, { offset: length, length: 0 }].sort((a, b) => a.offset - b.offset)) {
    if (next.offset > end) {
      statements.push(`${receiver}buffer.setMemory(${plus(`${receiver}offset`, end)}, ${next.offset - end}, 0);`);
    }
    end = Math.max(end, next.offset + next.length);
  }
  return statements;
}
