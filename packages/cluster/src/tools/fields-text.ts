// SPDX-License-Identifier: Apache-2.0

/** Fields as the reference prints them: `a=1, b=[2, 3]`. */
export function fieldsText(fields: object, separator = ', '): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${Array.isArray(value) ? `[${value.join(', ')}]` : value}`)
    .join(separator);
}
