// SPDX-License-Identifier: Apache-2.0
/**
 * Writes the receive timestamp (`channel-rcv-ts-offset`, ns since the Unix epoch) into the frames of a datagram, before
 * they are copied into the log. Only frames that start a message and are long enough get a timestamp. Runs in the
 * receiver.
 *
 * @hot
 */
import { alignFrame, DATA_HEADER_FRAME_LENGTH_OFFSET } from '@aeron/codecs/internal';
import type { AtomicBuffer, Clock } from '@aeron/core/internal';
import { SendTimestamp } from '../sender/send-timestamp.ts';

/** @source aeron-driver/PublicationImage */
export class ReceiveTimestamp {
  readonly #timestamp: SendTimestamp;

  /**
   * @param offset where the timestamp is written, in bytes from the start of the payload. With -8, it is written to the
   * header's reserved value.
   */
  constructor(clock: Clock, offset: number) {
    this.#timestamp = new SendTimestamp(clock, offset);
  }

  /** Timestamps the frames of a validated datagram. */
  writeTo(buffer: AtomicBuffer, offset: number, length: number): void {
    let relativeOffset = 0;
    while (relativeOffset < length) {
      this.#timestamp.writeTo(buffer, offset + relativeOffset, length - relativeOffset);
      relativeOffset += alignFrame(buffer.getInt32(offset + relativeOffset + DATA_HEADER_FRAME_LENGTH_OFFSET));
    }
  }
}
