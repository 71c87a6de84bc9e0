// SPDX-License-Identifier: Apache-2.0

/** Returns a function that maps an enum value to its name, or to undefined if the value is unknown. */
export function enumNames<E extends Readonly<Record<string, number>>>(
  enumeration: E,
): (value: number) => keyof E | undefined {
  const names = new Map<number, keyof E>(Object.entries(enumeration).map(([name, value]) => [value, name]));
  return (value) => names.get(value);
}
