// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a service write a message in place. A claim succeeds even under back pressure, which differs between the members
 * and so must stay hidden from the service.
 */
import { BufferClaim, type Publication } from '@aeron/client';
import type { SessionMessageHeaderFlyweight } from '@aeron/codecs/internal-cluster';
import { AeronError, AtomicBuffer } from '@aeron/core';
import { SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';

/**
 * Writes a message into `buffer`, from `offset` on. The claimed bytes are zero at first. The function must not touch
 * any other bytes, and must not send anything.
 */
export type ClaimWriter = (buffer: AtomicBuffer, offset: number) => void;

export class Claims {
  readonly #claim = new BufferClaim();
  #scratch = AtomicBuffer.allocate(0);
  #isWriting = false;

  /**
   * Throws if it is called inside a claim. A message sent there would precede the claimed message on some members, and
   * follow it on others.
   */
  checkNotWriting(): void {
    if (this.#isWriting) {
      throw new AeronError('CLUSTER_CALL_NOT_ALLOWED', "a service can't send inside a claim");
    }
  }

  /**
   * Calls `write` once.
   *
   * @param publication the publication in which to claim; undefined if the message must not be sent directly.
   * @returns undefined if the message is sent. Otherwise a buffer that begins with the message, and is valid until the
   * next claim.
   */
  write(
    publication: Publication | undefined,
    header: SessionMessageHeaderFlyweight,
    length: number,
    write: ClaimWriter,
  ): AtomicBuffer | undefined {
    this.checkNotWriting();
    if (!Number.isInteger(length) || length < 0) {
      throw new AeronError('INVALID_ARGUMENT', `the length of a claim must be an integer, 0 or more: length=${length}`);
    }
    const claim = this.#claim;
    const fullLength = SESSION_HEADER_LENGTH + length;
    this.#isWriting = true;
    try {
      if (
        publication !== undefined &&
        fullLength <= publication.maxPayloadLength &&
        publication.tryClaim(fullLength, claim) > 0
      ) {
        claim.putBytes(header.buffer, 0, SESSION_HEADER_LENGTH);
        write(claim.buffer, claim.offset + SESSION_HEADER_LENGTH);
        claim.commit();
        return undefined;
      }
      if (length > this.#scratch.capacity) {
        this.#scratch = AtomicBuffer.allocate(length);
      }
      this.#scratch.bytes.fill(0, 0, length);
      write(this.#scratch, 0);
      return this.#scratch;
    } finally {
      this.#isWriting = false;
      if (claim.isActive) {
        claim.abort();
      }
    }
  }
}
