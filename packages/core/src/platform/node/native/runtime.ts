// SPDX-License-Identifier: Apache-2.0
/** Distinguishes Node from the runtimes that imitate it. */
import { versions } from 'node:process';

/** Whether the runtime is Bun or Deno, which have Node's modules but different event loops, clocks and options. */
export function isBunOrDeno(): boolean {
  return 'bun' in versions || 'deno' in versions;
}
