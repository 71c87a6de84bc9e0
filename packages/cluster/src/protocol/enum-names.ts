// SPDX-License-Identifier: Apache-2.0

/**
 * @returns a function that finds the name of a value of an enumeration; undefined for one that only newer versions
 * know.
 */
export function enumNames<E extends Readonly<Record<string, number>>>(
  enumeration: E,
): (value: number) => keyof E | undefined {
  const names = new Map<number, keyof E>(Object.entries(enumeration).map(([name, value]) => [value, name]));
  return (value) => names.get(value);
}
