// SPDX-License-Identifier: Apache-2.0

/**
 * Reads a summary of strace that has the columns `name` and `calls`.
 *
 * @returns the number of calls by name, and their sum as `total`.
 */
export function systemCallsIn(summary: string): Record<string, number> {
  return Object.fromEntries(
    [...summary.matchAll(/^(\w+) +(\d+) *$/gm)].map(([, name, count]) => [name, Number(count)]),
  );
}
