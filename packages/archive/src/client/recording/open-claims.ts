// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the uncommitted `tryClaim` buffers of a `RecoveringPublication`. The application writes into the copy that is
 * retained for resending, and the commit copies the message into the log buffer. So a claim stays valid even if an
 * interruption unmaps the log buffer.
 *
 * If the publisher seems dead, the driver replaces an uncommitted claim with padding, and the archive may record that
 * padding. So a recorded position beyond such a claim does not acknowledge its message. See `unsentPosition`.
 */
import { BufferClaim, type ExclusivePublication } from '@aeron/client/internal';
import { DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_TYPE_OFFSET, PADDING_FRAME_TYPE } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import { commitFrame, type UnackedMessages } from './unacked-messages.ts';

const NO_POSITION = Number.POSITIVE_INFINITY;

export class OpenClaims {
  /**
   * The start position of the first late claim. A claim is late if it was committed after its log buffer was closed, or
   * after the driver replaced it with padding.
   */
  latePosition = NO_POSITION;
  readonly #messages: UnackedMessages;
  /** A pool of slots, so that a claim allocates nothing. */
  readonly #slots: ClaimSlot[] = [];

  constructor(messages: UnackedMessages) {
    this.#messages = messages;
  }

  get hasOpenClaims(): boolean {
    return this.#slots.some(({ isOpen }) => isOpen);
  }

  /** The start position of the first uncommitted or late claim. If the recording is longer, it has padding there. */
  get unsentPosition(): number {
    const open = this.#slots.filter(({ isOpen }) => isOpen);
    return open.reduce((lowest, { startPosition }) => Math.min(lowest, startPosition), this.latePosition);
  }

  /** Like `publication.tryClaim`. `startPosition` must be the publication's current position. */
  tryClaim(publication: ExclusivePublication, startPosition: number, length: number, claim: BufferClaim): number {
    const slot = this.#acquireSlot(publication);
    const result = publication.tryClaim(length, slot.logBufferClaim);
    if (result > 0) {
      slot.frameOffset = this.#messages.addFrame(slot.logBufferClaim, result);
      slot.copy = this.#messages.newestBuffer;
      slot.publication = publication;
      slot.startPosition = startPosition;
      slot.isOpen = true;
      claim.waitQueue = slot;
      claim.wrap(slot.copy, slot.frameOffset, DATA_HEADER_BLOCK_LENGTH + length);
    }
    return result;
  }

  /** Clears `latePosition`, so that late messages are resent. The recording must end before that position. */
  clearLatePosition(): void {
    this.latePosition = NO_POSITION;
  }

  #acquireSlot(publication: ExclusivePublication): ClaimSlot {
    const slots = this.#slots;
    for (let i = 0; i < slots.length; i++) {
      const slot = slots[i] as ClaimSlot;
      if (!slot.isOpen) {
        return slot;
      }
    }
    const slot = new ClaimSlot(this, publication);
    slots.push(slot);
    return slot;
  }
}

/** Links the application's claim to its frame in the log. */
class ClaimSlot {
  readonly logBufferClaim = new BufferClaim();
  publication: ExclusivePublication;
  copy: AtomicBuffer = this.logBufferClaim.uncheckedBuffer;
  /** The offset of the frame in `copy`. */
  frameOffset = 0;
  startPosition = 0;
  isOpen = false;
  readonly #claims: OpenClaims;

  constructor(claims: OpenClaims, publication: ExclusivePublication) {
    this.#claims = claims;
    this.publication = publication;
  }

  /** Called by the application's `BufferClaim` after its commit or abort. Commits the frame in the log buffer. */
  signal(): void {
    const { copy, frameOffset, logBufferClaim } = this;
    this.isOpen = false;
    // A claimed frame has a negative length. A positive length means that the driver has replaced it with padding.
    const lengthOffset = logBufferClaim.uncheckedOffset - DATA_HEADER_BLOCK_LENGTH;
    if (!this.publication.isClosed && logBufferClaim.uncheckedBuffer.getInt32(lengthOffset) < 0) {
      commitFrame(logBufferClaim, copy, frameOffset);
    } else if (copy.getUint16(frameOffset + DATA_HEADER_TYPE_OFFSET) !== PADDING_FRAME_TYPE) {
      this.#claims.latePosition = Math.min(this.#claims.latePosition, this.startPosition);
    }
  }
}
