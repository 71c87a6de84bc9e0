// SPDX-License-Identifier: Apache-2.0
/**
 * Measures the loss of one stream between two probes, from the bytes that its receiver has counted. Unlike NAKs, that
 * also shows at once the loss of a retransmission, or of the last datagrams. It is a pure state machine.
 *
 * @hot
 */

export class StreamLoss {
  /** The bytes that were sent, and that were lost, between the last two replies. */
  sentLength = 0;
  lostLength = 0;
  /** The bytes that have arrived since the last loss. */
  lossFreeLength = 0;
  #wireLength = 0;
  /** The most that was missing so far. A datagram that a probe has overtaken therefore counts at most once. */
  #missingLength = 0;

  /** Both lengths are totals at the time of the probe, modulo 2^32. */
  onReply(wireLength: number, receivedLength: number): void {
    const missingLength = (wireLength - receivedLength) | 0;
    const change = (missingLength - this.#missingLength) | 0;
    this.sentLength = Math.max((wireLength - this.#wireLength) | 0, 1);
    this.lostLength = Math.min(Math.max(change, 0), this.sentLength);
    this.lossFreeLength = change > 0 ? 0 : this.lossFreeLength + this.sentLength;
    this.#wireLength = wireLength;
    // Duplicates, or a new image, must not hide the loss that follows them.
    this.#missingLength = (missingLength + Math.min(Math.max(-change, 0), 4 * this.sentLength)) | 0;
  }
}
