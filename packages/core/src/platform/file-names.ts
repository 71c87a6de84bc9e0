// SPDX-License-Identifier: Apache-2.0
/** File names that are derived from names which users choose. */

/**
 * Writes each capital letter as `+` and its lowercase letter, because the file systems of macOS and Windows ignore
 * case. Names that differ only in case then have different files.
 *
 * @param name ASCII characters other than `+`.
 */
export function escapeCapitals(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `+${letter.toLowerCase()}`);
}
