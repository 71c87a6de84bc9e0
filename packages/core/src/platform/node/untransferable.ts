// SPDX-License-Identifier: Apache-2.0
import { markAsUntransferable } from 'node:worker_threads';

/** Allocates uninitialised memory that `postMessage` cannot transfer, which would empty all views of it. */
export function allocateUntransferable(length: number): Uint8Array {
  const memory = Buffer.allocUnsafeSlow(length);
  markAsUntransferable(memory.buffer);
  return memory;
}
