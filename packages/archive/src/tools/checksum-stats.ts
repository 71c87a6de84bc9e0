// SPDX-License-Identifier: Apache-2.0
/**
 * Distinguishes a wrong checksum from a missing one. A recording has no flag that says whether it has checksums. A
 * frame without a checksum has its session id in the checksum field instead.
 */
import { alignFrame, DATA_HEADER_BLOCK_LENGTH, DATA_HEADER_SESSION_ID_OFFSET } from '@aeron/codecs/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { hasValidChecksum } from '../checksum/payload-checksums.ts';
import type { FrameCursor } from '../storage/frame-cursor.ts';

export class ChecksumStats {
  /** Whether the descriptor or any frame has a matching checksum. If not, another algorithm or none was used. */
  hasAnyMatch: boolean;
  /** Whether the descriptor and all frames have matching checksums. */
  isComplete: boolean;
  readonly #checksum: Checksum;
  readonly #sessionId: number;
  /** The first frame whose checksum field holds neither a valid checksum nor a known session id. */
  #firstSuspectFrame: { readonly position: number; readonly value: number } | undefined;
  #earlierSessionId: number | undefined;

  constructor(checksum: Checksum, sessionId: number, doesDescriptorMatch: boolean) {
    this.#checksum = checksum;
    this.#sessionId = sessionId;
    this.hasAnyMatch = this.isComplete = doesDescriptorMatch;
  }

  /** The position of the first frame whose checksum is wrong. */
  get corruptPosition(): number | undefined {
    return this.hasAnyMatch ? this.#firstSuspectFrame?.position : undefined;
  }

  add({ buffer, offset, frameLength, position }: FrameCursor): void {
    if (hasValidChecksum(this.#checksum, buffer, offset, alignFrame(frameLength))) {
      this.hasAnyMatch ||= frameLength > DATA_HEADER_BLOCK_LENGTH; // an empty message matches every kind
      return;
    }
    this.isComplete = false;
    const value = buffer.getInt32(offset + DATA_HEADER_SESSION_ID_OFFSET);
    if (value === this.#firstSuspectFrame?.value) {
      // A value that occurs twice is an earlier session id, not a checksum. The catalog stores only the latest id.
      this.#earlierSessionId = value;
      this.#firstSuspectFrame = undefined;
    } else if (value !== this.#sessionId && value !== this.#earlierSessionId) {
      this.#firstSuspectFrame ??= { position, value };
    }
  }
}
