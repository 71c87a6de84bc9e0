// SPDX-License-Identifier: Apache-2.0
/** Compares the values that sbe-tool's Java has read with ours. Members are matched by their order. */
import { deepStrictEqual, ok } from 'node:assert';

/** A value as java-sbe/Codecs.java prints it. */
export interface JavaValue {
  /** The sender's version does not have it. */
  readonly isAbsent?: boolean;
  /** The parts of a message, group, composite or array. */
  readonly members?: readonly JavaValue[];
  /** Variable-length data. */
  readonly hex?: string;
  readonly isUtf8?: boolean;
  readonly digits?: string;
  readonly isNull?: boolean;
  readonly isOptional?: boolean;
}

/** @throws AssertionError with the path of the first difference. */
export function compareValues(ours: unknown, java: JavaValue, path: string): void {
  const check = (isSame: boolean): void =>
    ok(
      isSame,
      isSame ? '' : `${path}: ours=${ours instanceof Object ? Object.values(ours) : ours} java=${JSON.stringify(java)}`,
    );
  const { members = [], hex, digits } = java;
  if (java.isAbsent) {
    check(ours === undefined || ours === 0 || ours === 0n || (ours as unknown[]).length === 0);
  } else if (ours === undefined) {
    check(isNull(java));
  } else if (digits !== undefined) {
    const number = typeof ours === 'string' ? ours.charCodeAt(0) : Number(ours);
    check(
      !(java.isNull && java.isOptional) &&
        (typeof ours === 'bigint' ? `${ours}` === digits : Object.is(number, Number(digits))),
    );
  } else if (typeof ours === 'string' || ours instanceof Uint8Array) {
    const bytes = typeof ours === 'string' ? Buffer.from(ours, java.isUtf8 ? 'utf8' : 'latin1') : Buffer.from(ours);
    const expected = hex ?? Buffer.from(members.map((member) => Number(member.digits))).toString('hex');
    check(bytes.toString('hex').padEnd(2 * members.length, '0') === expected);
  } else {
    const entries = Object.entries(ours as object);
    deepStrictEqual({ path, count: entries.length }, { path, count: members.length });
    for (const [index, [name, value]] of entries.entries()) {
      compareValues(value, members[index] ?? {}, `${path}.${name}`);
    }
  }
}

function isNull(java: JavaValue): boolean {
  return java.members?.every(isNull) ?? java.isNull === true;
}
