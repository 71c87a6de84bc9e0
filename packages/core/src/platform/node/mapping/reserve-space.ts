// SPDX-License-Identifier: Apache-2.0
/** Reserves disk space, so that later writes and stores to mapped memory can't run out of space. */
import * as fs from 'node:fs';
import { nativeMemory } from '../native/native-memory.ts';

const ZERO_CHUNK_BYTES = 1024 * 1024;

/**
 * Reserves disk space for the first `length` bytes of an open file, and extends the file if it is shorter. Uses
 * posix_fallocate where the file system supports it, and otherwise writes zeros.
 *
 * @param start the bytes before this offset are reserved already.
 * @throws Error with the operating system's code. The file then keeps its original length.
 */
export function reserveSpace(path: string, descriptor: number, length: number, start = 0): void {
  const native = nativeMemory();
  const originalLength = Number(fs.fstatSync(descriptor, { bigint: true }).size);
  try {
    const code = native instanceof Error ? 'unsupported' : native.reserve(descriptor, start, length - start);
    if (code === 'unsupported') {
      writeZeros(descriptor, originalLength, length);
    } else if (code !== undefined) {
      throw Object.assign(new Error(`${code}: failed to reserve disk space: path=${path} length=${length}`), { code });
    }
  } catch (error) {
    restoreLength(descriptor, originalLength);
    throw error;
  }
}

function writeZeros(descriptor: number, start: number, end: number): void {
  const zeros = new Uint8Array(Math.min(Math.max(end - start, 0), ZERO_CHUNK_BYTES));
  for (let position = start; position < end;) {
    position += fs.writeSync(descriptor, zeros, 0, Math.min(zeros.length, end - position), position);
  }
}

function restoreLength(descriptor: number, length: number): void {
  try {
    fs.ftruncateSync(descriptor, length);
  } catch {
    // This error is ignored. The caller gets the error of the reservation, which is more informative.
  }
}
