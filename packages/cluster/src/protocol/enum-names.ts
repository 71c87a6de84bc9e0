// SPDX-License-Identifier: Apache-2.0

/**
 * @returns a function that finds the name of an enumeration value. That function returns undefined for a value that
 * only newer versions know.
 */
export function enumNames<E extends Readonly<Record<string, number>>>(
  enumeration: E,
): (value: number) => keyof E | undefined {
  const names = new Map<number, keyof E>(Object.entries(enumeration).map(([name, value]) => [value, name]));
  return (value) => names.get(value);
}
