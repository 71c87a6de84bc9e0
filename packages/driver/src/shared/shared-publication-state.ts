// SPDX-License-Identifier: Apache-2.0
/**
 * The state of a network publication that the conductor and the sender share, in one slot of shared memory. Each field
 * has one writer. The publication's positions and limits are not stored here, but in counters.
 */
import { type AtomicBuffer, type Int64Cell, storeInt64ReleaseCell } from '@aeron/core/internal';
import type { StateSlot } from './state-table.ts';
import { type StreamWakes, streamWakes } from './stream-wakes.ts';

/**
 * A stream to a group retains this many additional bytes, so that it can retransmit to receivers that the sender does
 * not know yet. An example is a receiver that is merging a replay with the live stream.
 */
export const GROUP_RESEND_MARGIN_BYTES = 256 * 1024;

const RECEIVER_FLAGS_OFFSET = 0;
const HAS_UNICAST_EOS_OFFSET = 4;
const RESEND_START_POSITION_OFFSET = 8;
const COMPLETED_REQUEST_COUNT_OFFSET = 16;
const HAS_SPIES_OFFSET = 64;
const IS_END_OF_STREAM_OFFSET = 68;
const IS_REVOKED_OFFSET = 72;
const MAX_SPY_POSITION_OFFSET = 80;

/** These flags are bits of one word, so that the conductor reads both with one load in every duty cycle. */
const HAS_RECEIVERS = 1;
const HAS_REQUIRED_RECEIVERS = 2;
const BOTH_RECEIVER_FLAGS = HAS_RECEIVERS | HAS_REQUIRED_RECEIVERS;

/** @source aeron-driver/NetworkPublication (the fields that both of its threads use) */
export class SharedPublicationState {
  readonly #buffer: AtomicBuffer;
  readonly #slotOffset: number;
  readonly #slotIndex: number;
  readonly #conductorWakes: StreamWakes;
  readonly #senderWakes: StreamWakes;

  constructor(slot: StateSlot) {
    this.#buffer = slot.buffer;
    this.#slotOffset = slot.offset;
    this.#slotIndex = slot.index;
    this.#conductorWakes = streamWakes(slot, 'conductor');
    this.#senderWakes = streamWakes(slot, 'sender');
  }

  /** Sender: makes the conductor update the publication. */
  wakeConductor(): void {
    this.#conductorWakes.wake(this.#slotIndex);
  }

  /** Writer: sender. Whether there was a status message within the connection timeout. */
  get hasReceivers(): boolean {
    return (this.#buffer.getInt32Volatile(this.#slotOffset + RECEIVER_FLAGS_OFFSET) & HAS_RECEIVERS) !== 0;
  }
  set hasReceivers(value: boolean) {
    this.#setReceiverFlag(HAS_RECEIVERS, value);
  }

  /** Writer: sender. Whether enough receivers are connected for flow control, such as its minimum group size. */
  get hasRequiredReceivers(): boolean {
    return (this.#buffer.getInt32Volatile(this.#slotOffset + RECEIVER_FLAGS_OFFSET) & HAS_REQUIRED_RECEIVERS) !== 0;
  }
  set hasRequiredReceivers(value: boolean) {
    this.#setReceiverFlag(HAS_REQUIRED_RECEIVERS, value);
  }

  /** `hasReceivers && hasRequiredReceivers`. A non-atomic load is enough, as no later read depends on the result. */
  get hasEnoughReceivers(): boolean {
    return this.#buffer.getInt32(this.#slotOffset + RECEIVER_FLAGS_OFFSET) === BOTH_RECEIVER_FLAGS;
  }

  /** Writer: sender. The only receiver of a unicast stream has acknowledged the end of the stream. */
  get hasUnicastEos(): boolean {
    return this.#getFlag(HAS_UNICAST_EOS_OFFSET);
  }
  set hasUnicastEos(value: boolean) {
    this.#setFlag(HAS_UNICAST_EOS_OFFSET, value);
  }

  /** Writer: sender. The sender no longer resends data below this position. */
  get resendStartPosition(): number {
    return this.#buffer.getRoundedInt64Volatile(this.#slotOffset + RESEND_START_POSITION_OFFSET);
  }

  putResendStart(position: Int64Cell): void {
    storeInt64ReleaseCell(this.#buffer, (this.#slotOffset + RESEND_START_POSITION_OFFSET) >> 3, position);
  }

  /** Writer: sender. The number of the publishers' receipt requests that the sender has completed. */
  get completedReceiptCount(): number {
    return this.#buffer.getInt32Volatile(this.#slotOffset + COMPLETED_REQUEST_COUNT_OFFSET);
  }
  set completedReceiptCount(value: number) {
    this.#buffer.putInt32Release(this.#slotOffset + COMPLETED_REQUEST_COUNT_OFFSET, value);
  }

  /** Writer: conductor. Whether spies read the publication. */
  get hasSpies(): boolean {
    return this.#getFlag(HAS_SPIES_OFFSET);
  }
  set hasSpies(value: boolean) {
    this.#setFlag(HAS_SPIES_OFFSET, value);
    this.#senderWakes.wake(this.#slotIndex);
  }

  /** Writer: conductor. Nothing more will be published. */
  get isEndOfStream(): boolean {
    return this.#getFlag(IS_END_OF_STREAM_OFFSET);
  }
  set isEndOfStream(value: boolean) {
    this.#setFlag(IS_END_OF_STREAM_OFFSET, value);
  }

  /** Writer: conductor. Whether the publication was revoked. */
  get isRevoked(): boolean {
    return this.#getFlag(IS_REVOKED_OFFSET);
  }
  set isRevoked(value: boolean) {
    this.#setFlag(IS_REVOKED_OFFSET, value);
  }

  /** Writer: conductor. Position of the fastest spy. The sender follows it if spies simulate a connection. */
  get maxSpyPosition(): number {
    return this.#buffer.getRoundedInt64Volatile(this.#slotOffset + MAX_SPY_POSITION_OFFSET);
  }
  set maxSpyPosition(value: number) {
    this.#buffer.putInt64Release(this.#slotOffset + MAX_SPY_POSITION_OFFSET, value);
    this.#senderWakes.wake(this.#slotIndex);
  }

  #setReceiverFlag(bit: number, value: boolean): void {
    const word = this.#buffer.getInt32(this.#slotOffset + RECEIVER_FLAGS_OFFSET);
    this.#buffer.putInt32Release(this.#slotOffset + RECEIVER_FLAGS_OFFSET, value ? word | bit : word & ~bit);
    this.#conductorWakes.wake(this.#slotIndex);
  }

  #getFlag(offset: number): boolean {
    return this.#buffer.getInt32Volatile(this.#slotOffset + offset) === 1;
  }

  #setFlag(offset: number, value: boolean): void {
    this.#buffer.putInt32Release(this.#slotOffset + offset, value ? 1 : 0);
  }
}
