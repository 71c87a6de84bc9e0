// SPDX-License-Identifier: Apache-2.0
/** Writes decoded SBE fields as their JSON schema states them. It has no unions, because viewers reject those. */

interface Schema {
  readonly type?: string;
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
}

/** JSON has no infinity, but parsers round these numbers to it. */
const INFINITIES: Readonly<Record<string, string>> = { Infinity: '1e999', '-Infinity': '-1e999' };

/** @returns undefined for a field that its type can't express: null, NaN, or a boolean that is neither 0 nor 1. */
export function conformingJson(value: unknown, { type, items = {}, properties = {} }: Schema): string | undefined {
  if (value === null || (type === 'boolean' && typeof value !== 'boolean')) {
    return undefined;
  }
  if (type === 'object') {
    const members = Object.entries(value as object).flatMap(([name, field]) => {
      const json = conformingJson(field, properties[name] ?? {});
      return json === undefined ? [] : [`${JSON.stringify(name)}:${json}`];
    });
    return `{${members.join()}}`;
  }
  if (type === 'array') {
    // Leaving an element out would shift the later ones.
    return `[${(value as unknown[]).map((element) => conformingJson(element, items) ?? 'null').join()}]`;
  }
  if (type === 'number' && typeof value === 'string') {
    return INFINITIES[value];
  }
  // An enum value or a flag without a name is a number.
  return JSON.stringify(type === 'string' && typeof value !== 'string' ? JSON.stringify(value) : value);
}
