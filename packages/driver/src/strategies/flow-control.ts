// SPDX-License-Identifier: Apache-2.0
/**
 * Flow control of a network publication. A strategy runs in the sender. The strategy is called for status messages,
 * SETUP requests and idle duty cycles, and returns the sender limit, a stream position.
 */

/**
 * The fields of a status message that flow control needs. The caller reuses one record. Receiver id and group tag use
 * all 64 bits. They are stored as two words, because a bigint would be allocated for each message.
 */
export interface ReceiverReport {
  /** The position up to which the receiver has consumed the stream. */
  position: number;
  windowLength: number;
  receiverIdLow: number;
  receiverIdHigh: number;
  /** Whether the message carries a tag. */
  hasGroupTag: boolean;
  groupTagLow: number;
  groupTagHigh: number;
  isEndOfStream: boolean;
}

/** The low 32 bits, as stored in a report. */
export function lowWord(value: bigint): number {
  return Number(BigInt.asIntN(32, value));
}

export function highWord(value: bigint): number {
  return Number(BigInt.asIntN(32, value >> 32n));
}

/** Joins two words to a 64-bit value. */
export function joinWords(low: number, high: number): bigint {
  return (BigInt(high) << 32n) | BigInt(low >>> 0);
}

/**
 * Decides how far a sender may be ahead of its receivers. `nowNs` advances in steps of a millisecond or more.
 *
 * @source aeron-driver/FlowControl
 */
export interface FlowControl {
  /** Name of the strategy, as in the `fc` parameter. */
  readonly name: 'unicast' | 'max' | 'min' | 'tagged';
  /** Whether the stream has the receivers that it needs to count as connected. */
  readonly hasRequiredReceivers: boolean;
  /** Receivers that the strategy tracks. */
  readonly receiverCount: number;
  /** Handles a status message. @returns the new sender limit. */
  onStatusMessage(report: ReceiverReport, senderLimit: number, nowNs: number): number;
  /** A status message requested a SETUP. The limit does not change. */
  onSetupTriggered(report: ReceiverReport): void;
  /** A SETUP was sent. @returns the new sender limit. */
  onSetupSent(senderLimit: number, nowNs: number): number;
  /** A receiver reported an error and stopped reading the stream. */
  onError(receiverId: bigint, groupTag: bigint | undefined): void;
  /** Called in passes that sent nothing. @returns the new sender limit. */
  onIdle(senderLimit: number, nowNs: number): number;
  /** Maximum length of the retransmission for one NAK, in bytes. */
  maxRetransmissionLength(termOffset: number, resendLength: number, termLength: number): number;
}

/** Called when flow control starts or stops tracking a receiver. */
export interface FlowControlListener {
  /**
   * Called on the first status message of a receiver.
   *
   * @param receiverCount the number of tracked receivers, including the new one.
   */
  onReceiverAdded(receiverId: bigint, receiverCount: number): void;
  /**
   * Called when a receiver has left, failed or timed out.
   *
   * @param receiverCount the number of tracked receivers that remain.
   */
  onReceiverRemoved(receiverId: bigint, receiverCount: number): void;
}

/** Assumed length of a receiver window. The real one may differ. */
const ESTIMATED_WINDOW_LENGTH = 128 * 1024;

/**
 * Limits a retransmission to the end of the term, the requested length and a multiple of the assumed receiver window
 * length.
 */
export function retransmissionLength(
  termOffset: number,
  resendLength: number,
  termLength: number,
  receiverWindowMultiple: number,
): number {
  const estimate = Math.min(ESTIMATED_WINDOW_LENGTH, termLength / 2) * receiverWindowMultiple;
  return Math.min(termLength - termOffset, estimate, resendLength);
}
