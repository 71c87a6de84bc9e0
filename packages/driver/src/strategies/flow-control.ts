// SPDX-License-Identifier: Apache-2.0
/**
 * Flow control of a network publication. A strategy runs in the sender. The strategy is called for status messages,
 * SETUP requests and idle duty cycles, and returns the sender limit: the stream position up to which data may be sent.
 */

/**
 * The fields of a status message that flow control needs. The caller reuses one object for all messages. The 64-bit
 * receiver id and group tag are each stored as two 32-bit words, because a bigint would be allocated for each message.
 */
export interface ReceiverReport {
  /** The position up to which the receiver has consumed the stream. */
  position: number;
  windowLength: number;
  receiverIdLow: number;
  receiverIdHigh: number;
  /** Whether the status message has a group tag. */
  hasGroupTag: boolean;
  groupTagLow: number;
  groupTagHigh: number;
  isEndOfStream: boolean;
  /** Whether a command removed the receiver's destination, so that it gets no more data. */
  isRemoved?: boolean;
}

/** Returns the low 32 bits of a value, as `ReceiverReport` stores them. */
export function lowWord(value: bigint): number {
  return Number(BigInt.asIntN(32, value));
}

export function highWord(value: bigint): number {
  return Number(BigInt.asIntN(32, value >> 32n));
}

/** Combines two 32-bit words into a 64-bit value. */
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
  /** The number of receivers that the strategy tracks. */
  readonly receiverCount: number;
  /** Handles a status message. @returns the new sender limit. */
  onStatusMessage(report: ReceiverReport, senderLimit: number, nowNs: number): number;
  /** Called when a status message requests a SETUP frame. The sender limit does not change. */
  onSetupTriggered(report: ReceiverReport): void;
  /** Called after a SETUP frame was sent. @returns the new sender limit. */
  onSetupSent(senderLimit: number, nowNs: number): number;
  /** Called when a receiver has reported an error and stopped reading the stream. */
  onError(receiverId: bigint, groupTag: bigint | undefined): void;
  /** Called in each duty cycle in which the publication sent nothing. @returns the new sender limit. */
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

/** The receiver window length that is assumed when limiting retransmissions. The actual length may differ. */
const ESTIMATED_WINDOW_LENGTH = 128 * 1024;

/**
 * Returns how many bytes to retransmit. This is the minimum of the requested length, the rest of the term, and a
 * multiple of the assumed receiver window length.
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
