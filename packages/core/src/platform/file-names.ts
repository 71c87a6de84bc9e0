// SPDX-License-Identifier: Apache-2.0
/** File names that are derived from names which users choose. */

/**
 * Escapes each capital letter, so that `A` becomes `+a`. Names that differ only in case then map to different files,
 * even on the case-insensitive file systems of macOS and Windows.
 *
 * @param name ASCII characters other than `+`.
 */
export function escapeCapitals(name: string): string {
  return name.replace(/[A-Z]/g, (letter) => `+${letter.toLowerCase()}`);
}
