// SPDX-License-Identifier: Apache-2.0
/** Distinguishes Node from the runtimes that imitate it. */
import { versions } from 'node:process';

/** Bun and Deno offer Node's modules, but have their own event loops, clocks and engine options. */
export function isBunOrDeno(): boolean {
  return 'bun' in versions || 'deno' in versions;
}
