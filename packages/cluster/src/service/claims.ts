// SPDX-License-Identifier: Apache-2.0
/** Lets a service write a message into a provided buffer. Nothing is sent if the writer throws. */
import { AeronError, type AtomicBuffer, checkArgument, Expect, requireSyncResult } from '@aeron/core/internal';
import { BoundedBuffers, CLAIM_LENGTH } from '../protocol/bounded-buffers.ts';

/**
 * Writes a message into `buffer`, from `offset` on. The buffer is zero-filled and has exactly the claimed length. A
 * write beyond its end throws a RangeError. The buffer is valid only during the call. If the function throws, nothing
 * is sent.
 */
export type ClaimWriter = (buffer: AtomicBuffer, offset: number) => void;

export class Claims {
  readonly #buffers = new BoundedBuffers();
  #isWriting = false;

  /** Calls `write` once, and returns the message, which is valid until the next claim. */
  write(length: number, write: ClaimWriter): AtomicBuffer {
    if (this.#isWriting) {
      throw new AeronError('CLUSTER_CALL_NOT_ALLOWED', 'a service cannot start a claim while another claim is open');
    }
    checkArgument('length', length, CLAIM_LENGTH);
    checkArgument('write', write, Expect.function);
    const buffer = this.#buffers.zeros(length);
    this.#isWriting = true;
    try {
      requireSyncResult('write', write(buffer, 0));
    } finally {
      this.#isWriting = false;
    }
    return buffer;
  }
}
