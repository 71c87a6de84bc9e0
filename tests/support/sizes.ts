// SPDX-License-Identifier: Apache-2.0
/** Sizes are reported, not limited. Only a jump fails, because it usually shows a dependency that was not intended. */

const JUMP_FACTOR = 1.2;

/** @param usualKib the size at the last review. Update it if the growth is wanted. */
export function reportSize(name: string, bytes: number, usualKib: number): void {
  const kib = Math.round(bytes / 1024);
  const report = `the size of ${name}: kib=${kib} usualKib=${usualKib}`;
  process.stdout.write(`${report}\n`);
  if (!(kib <= JUMP_FACTOR * usualKib)) {
    throw new Error(`a size has grown by more than a fifth. This is ${report}`);
  }
}
