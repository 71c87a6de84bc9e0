// SPDX-License-Identifier: Apache-2.0
/**
 * Limits the feedback of an image to an address that has not shown that it receives, as QUIC does. Anybody can send a SETUP in the name
 * of another. An address shows it by a handshake, or by returning a round-trip measurement. Runs in the receiver.
 *
 * @hot
 */
import { LIMITS } from '@aeron/codecs/internal';

const { each: RATIO } = LIMITS.FEEDBACK;
/** NAKs leave a part of the credit to status messages. */
const NAK_RATIO = RATIO - 1;

export class ReplyCredit {
  receivedLength = 0;
  /** Whether the address has shown that it receives. */
  isAnswered = false;
  #sentLength = 0;

  /** @returns whether a frame of this length may be sent. Then it is counted. */
  take(length: number, isNak: boolean): boolean {
    if (this.isAnswered) {
      return true;
    }
    if (this.#sentLength + length > (isNak ? NAK_RATIO : RATIO) * this.receivedLength) {
      return false;
    }
    this.#sentLength += length;
    return true;
  }
}
