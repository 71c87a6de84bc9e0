// SPDX-License-Identifier: Apache-2.0
/**
 * The state of an image that the conductor and the receiver share, in one slot of shared memory. Each field has one
 * writer.
 *
 * Some values belong together, such as the position and the window of the next status message. Such values are guarded
 * by a seqlock with two change numbers: the writer increments `begin`, writes the values and sets `end`; the reader
 * uses the values only if both numbers are equal. So the reader sees only the latest values, and may miss earlier ones.
 * Gaps must not be missed, so they go through a ring buffer with `head` and `tail`.
 *
 * Each agent also has one change number for all the fields that it writes. That number is incremented after each write,
 * so that the reader checks a single number per duty cycle.
 *
 * The conductor writes the status message, loss, isSendingEos, rttRequest, reservation and state. The receiver writes
 * the rest.
 */
import {
  type AtomicBuffer,
  type CycleTime,
  fenceAfterRelease,
  Int64Cell,
  loadInt64VolatileCell,
  storeInt64ReleaseCell,
} from '@aeron/core/internal';
import { GAP_ENTRY_LENGTH, GAP_RING_CAPACITY, type StateSlot } from './state-table.ts';
import { type StreamWakes, streamWakes } from './stream-wakes.ts';

const SM_BEGIN_OFFSET = 0;
const SM_END_OFFSET = 4;
const SM_POSITION_OFFSET = 8;
const SM_WINDOW_OFFSET = 16;
const LOSS_BEGIN_OFFSET = 20;
const LOSS_END_OFFSET = 24;
const LOSS_TERM_ID_OFFSET = 28;
const LOSS_TERM_OFFSET_OFFSET = 32;
const LOSS_LENGTH_OFFSET = 36;
const IS_SENDING_EOS_OFFSET = 40;
const RTT_REQUEST_OFFSET = 44;
const IS_CLOSING_OFFSET = 48;
const CONDUCTOR_CHANGE_OFFSET = 52;
const GAP_TAIL_OFFSET = 56;
const IS_REJECTED_OFFSET = 60;
const LAST_PACKET_TIME_OFFSET = 64;
const RESERVED_POSITION_OFFSET = 72;
const RTT_OFFSET = 80;
const RTT_CHANGE_OFFSET = 88;
const IS_EOS_OFFSET = 92;
const IS_REVOKED_OFFSET = 96;
const TRANSPORT_COUNT_OFFSET = 100;
const SENT_SM_POSITION_OFFSET = 104;
const IS_DEACTIVATED_OFFSET = 112;
const RECEIVER_CHANGE_OFFSET = 116;
const GAP_HEAD_OFFSET = 120;
const RECEIVED_LENGTH_OFFSET = 124;
const ARRIVED_LENGTH_OFFSET = 128;
const DELIVERED_LENGTH_OFFSET = 132;
const WANTED_WINDOW_OFFSET = 136;
const SENDER_FLAGS_OFFSET = 140;

const GAP_TERM_OFFSET_OFFSET = 4;
const GAP_LENGTH_OFFSET = 8;

/** The count of an image's received bytes is capped at this value, so that V8 can store it as a small integer. */
export const RECEIVED_LENGTH_CAP = 2 ** 28;

/** The change number before the first change. */
export const NO_CHANGE = 0;
/** Returned by `readStatusMessage` and `readLoss` if the other thread was writing the values at that moment. */
export const WRITE_IN_PROGRESS = -1;

/** The bytes that an image has counted since it joined, modulo 2^32. */
export interface ArrivalCounts {
  /** The part of the log that has been written, including padding. */
  arrivedLength: number;
  /** The part of it that crossed the network. */
  deliveredLength: number;
}

const scratchCell = new Int64Cell();

/** @source aeron-driver/PublicationImage (the fields that both of its threads use) */
export class SharedImageState {
  readonly #buffer: AtomicBuffer;
  readonly #slotOffset: number;
  readonly #slotIndex: number;
  readonly #gapsStart: number;
  readonly #conductorWakes: StreamWakes;
  readonly #receiverWakes: StreamWakes;
  /** Output of `readStatusMessage`. */
  smPosition = 0;
  smWindowLength = 0;
  /** Output of `readLoss` and `takeGap`. */
  lossTermId = 0;
  lossTermOffset = 0;
  lossLength = 0;
  /** The bytes that the conductor has found missing, modulo 2^32. They are not shared. */
  lostLength = 0;

  constructor(slot: StateSlot) {
    this.#buffer = slot.buffer;
    this.#slotOffset = slot.offset;
    this.#gapsStart = slot.gapsOffset;
    this.#conductorWakes = streamWakes(slot, 'conductor');
    this.#receiverWakes = streamWakes(slot, 'receiver');
    this.#slotIndex = slot.index;
  }

  /** Receiver: makes the conductor update the image. */
  wakeConductor(): void {
    this.#conductorWakes.wake(this.#slotIndex);
  }

  /**
   * Returns the change number of all fields that the conductor writes. Read this number before those fields.
   *
   * @param lastSeen the result of the previous call. While the number stays the same, the method needs only a
   * non-atomic load.
   */
  conductorChangeNumber(lastSeen: number): number {
    const at = this.#slotOffset + CONDUCTOR_CHANGE_OFFSET;
    return this.#buffer.int32[at >> 2] === lastSeen ? lastSeen : this.#buffer.getInt32Volatile(at);
  }

  /** The change number of the fields that the receiver writes. Updates of timestamps and counts don't increment it. */
  receiverChangeNumber(lastSeen: number): number {
    const at = this.#slotOffset + RECEIVER_CHANGE_OFFSET;
    return this.#buffer.int32[at >> 2] === lastSeen ? lastSeen : this.#buffer.getInt32Volatile(at);
  }

  /** Conductor: sets the contents of the next status message. */
  scheduleStatusMessage(position: Int64Cell, windowLength: number): void {
    const changeNumber = this.#beginWrite(SM_BEGIN_OFFSET);
    storeInt64ReleaseCell(this.#buffer, (this.#slotOffset + SM_POSITION_OFFSET) >> 3, position);
    this.#buffer.putInt32(this.#slotOffset + SM_WINDOW_OFFSET, windowLength);
    this.#buffer.putInt32Release(this.#slotOffset + SM_END_OFFSET, changeNumber);
    this.#notifyReceiver();
  }

  /**
   * Receiver: reads the scheduled status message into `smPosition` and `smWindowLength`.
   *
   * @returns the message's change number, or WRITE_IN_PROGRESS if the message was being written. In that case, retry in
   * the next duty cycle.
   */
  readStatusMessage(): number {
    const changeNumber = this.#buffer.getInt32Volatile(this.#slotOffset + SM_END_OFFSET);
    const position = this.#buffer.getRoundedInt64Volatile(this.#slotOffset + SM_POSITION_OFFSET);
    const windowLength = this.#buffer.getInt32Volatile(this.#slotOffset + SM_WINDOW_OFFSET);
    if (this.#buffer.getInt32Volatile(this.#slotOffset + SM_BEGIN_OFFSET) !== changeNumber) {
      return WRITE_IN_PROGRESS;
    }
    this.smPosition = position;
    this.smWindowLength = windowLength;
    return changeNumber;
  }

  /** Conductor: queues a gap, for which the receiver then sends a NAK. @returns false if the ring buffer is full. */
  offerGap(termId: number, termOffset: number, length: number): boolean {
    const buffer = this.#buffer;
    const tail = buffer.getInt32(this.#slotOffset + GAP_TAIL_OFFSET);
    // The volatile load ensures that the receiver has read the entry before the conductor overwrites the entry.
    if (((tail - buffer.getInt32Volatile(this.#slotOffset + GAP_HEAD_OFFSET)) | 0) >= GAP_RING_CAPACITY) {
      return false;
    }
    const offset = this.#gapOffset(tail);
    buffer.putInt32(offset, termId);
    buffer.putInt32(offset + GAP_TERM_OFFSET_OFFSET, termOffset);
    buffer.putInt32(offset + GAP_LENGTH_OFFSET, length);
    buffer.putInt32Release(this.#slotOffset + GAP_TAIL_OFFSET, (tail + 1) | 0);
    this.#notifyReceiver();
    return true;
  }

  /** Receiver: reads the next gap into `lossTermId`, `lossTermOffset` and `lossLength`. @returns false if none. */
  takeGap(): boolean {
    const buffer = this.#buffer;
    const head = buffer.getInt32(this.#slotOffset + GAP_HEAD_OFFSET);
    if (head === buffer.getInt32Volatile(this.#slotOffset + GAP_TAIL_OFFSET)) {
      return false;
    }
    const offset = this.#gapOffset(head);
    this.lossTermId = buffer.getInt32(offset);
    this.lossTermOffset = buffer.getInt32(offset + GAP_TERM_OFFSET_OFFSET);
    this.lossLength = buffer.getInt32(offset + GAP_LENGTH_OFFSET);
    buffer.putInt32Release(this.#slotOffset + GAP_HEAD_OFFSET, (head + 1) | 0);
    return true;
  }

  /** Conductor: sets a gap. The receiver sends a NAK for it, or fills it with padding if the stream is unreliable. */
  scheduleLoss(termId: number, termOffset: number, length: number): void {
    const changeNumber = this.#beginWrite(LOSS_BEGIN_OFFSET);
    this.#buffer.putInt32(this.#slotOffset + LOSS_TERM_ID_OFFSET, termId);
    this.#buffer.putInt32(this.#slotOffset + LOSS_TERM_OFFSET_OFFSET, termOffset);
    this.#buffer.putInt32(this.#slotOffset + LOSS_LENGTH_OFFSET, length);
    this.#buffer.putInt32Release(this.#slotOffset + LOSS_END_OFFSET, changeNumber);
    this.#notifyReceiver();
  }

  /**
   * Receiver: reads the gap from `scheduleLoss` into `lossTermId`, `lossTermOffset` and `lossLength`. Returns the
   * change number or WRITE_IN_PROGRESS, like `readStatusMessage`.
   */
  readLoss(): number {
    const changeNumber = this.#buffer.getInt32Volatile(this.#slotOffset + LOSS_END_OFFSET);
    const termId = this.#buffer.getInt32Volatile(this.#slotOffset + LOSS_TERM_ID_OFFSET);
    const termOffset = this.#buffer.getInt32Volatile(this.#slotOffset + LOSS_TERM_OFFSET_OFFSET);
    const length = this.#buffer.getInt32Volatile(this.#slotOffset + LOSS_LENGTH_OFFSET);
    if (this.#buffer.getInt32Volatile(this.#slotOffset + LOSS_BEGIN_OFFSET) !== changeNumber) {
      return WRITE_IN_PROGRESS;
    }
    this.lossTermId = termId;
    this.lossTermOffset = termOffset;
    this.lossLength = length;
    return changeNumber;
  }

  /** Writer: conductor. If true, the receiver sets the end-of-stream flag in its status messages. */
  get isSendingEos(): boolean {
    return this.#getFlag(IS_SENDING_EOS_OFFSET);
  }
  set isSendingEos(value: boolean) {
    this.#setFlag(IS_SENDING_EOS_OFFSET, value);
    this.#notifyReceiver();
  }

  /** Writer: conductor. Incremented when congestion control requests a measurement of the round-trip time. */
  get rttRequestCount(): number {
    return this.#buffer.getInt32Volatile(this.#slotOffset + RTT_REQUEST_OFFSET);
  }
  requestRtt(): void {
    this.#increment(RTT_REQUEST_OFFSET);
    this.#notifyReceiver();
  }

  /**
   * Writer: conductor. True if the image lingers or is done, so the receiver must release the image. A non-atomic load
   * is enough, because no later read depends on this flag.
   */
  get isClosing(): boolean {
    return this.#buffer.getInt32(this.#slotOffset + IS_CLOSING_OFFSET) === 1;
  }
  set isClosing(value: boolean) {
    this.#setFlag(IS_CLOSING_OFFSET, value);
    this.#notifyReceiver();
  }

  /** Writer: conductor. The end of the memory reservation: the receiver may write only below it. 0 means no limit. */
  get reservedPosition(): number {
    return this.#buffer.getRoundedInt64Volatile(this.#slotOffset + RESERVED_POSITION_OFFSET);
  }
  set reservedPosition(position: number) {
    scratchCell.value = position;
    storeInt64ReleaseCell(this.#buffer, (this.#slotOffset + RESERVED_POSITION_OFFSET) >> 3, scratchCell);
  }

  /** Writer: receiver. The total length of the stream's received datagrams. Counting stops at `RECEIVED_LENGTH_CAP`. */
  get receivedLength(): number {
    return this.#buffer.getInt32Volatile(this.#slotOffset + RECEIVED_LENGTH_OFFSET);
  }
  set receivedLength(length: number) {
    this.#buffer.putInt32Release(this.#slotOffset + RECEIVED_LENGTH_OFFSET, length);
  }

  /** Receiver: publishes its counts. They are only statistics, so they need not be consistent with other fields. */
  putArrivals({ arrivedLength, deliveredLength }: ArrivalCounts): void {
    this.#buffer.putInt32(this.#slotOffset + ARRIVED_LENGTH_OFFSET, arrivedLength);
    this.#buffer.putInt32(this.#slotOffset + DELIVERED_LENGTH_OFFSET, deliveredLength);
  }

  readArrivals(counts: ArrivalCounts): void {
    counts.arrivedLength = this.#buffer.getInt32(this.#slotOffset + ARRIVED_LENGTH_OFFSET);
    counts.deliveredLength = this.#buffer.getInt32(this.#slotOffset + DELIVERED_LENGTH_OFFSET);
  }

  /** Writer: receiver. The flags of the sender's last RTT reply. */
  get senderFlags(): number {
    return this.#buffer.getInt32Volatile(this.#slotOffset + SENDER_FLAGS_OFFSET);
  }
  set senderFlags(flags: number) {
    this.#buffer.putInt32Release(this.#slotOffset + SENDER_FLAGS_OFFSET, flags);
  }

  /** Writer: receiver. The window that the sender's last probe asked for. It is only a hint. */
  get wantedWindowLength(): number {
    return this.#buffer.getInt32(this.#slotOffset + WANTED_WINDOW_OFFSET);
  }
  set wantedWindowLength(length: number) {
    this.#buffer.putInt32(this.#slotOffset + WANTED_WINDOW_OFFSET, length);
  }

  /** Writer: receiver. When the last packet of the stream arrived. */
  get lastPacketTimeNs(): number {
    return this.#buffer.getRoundedInt64Volatile(this.#slotOffset + LAST_PACKET_TIME_OFFSET);
  }

  /** Conductor: reads `lastPacketTimeNs` into the cell without allocating. @returns whether the value changed. */
  readLastPacketTime(lastSeen: Int64Cell): boolean {
    const before = lastSeen.value;
    loadInt64VolatileCell(this.#buffer, (this.#slotOffset + LAST_PACKET_TIME_OFFSET) >> 3, lastSeen);
    return lastSeen.value !== before;
  }

  /** Receiver: sets `lastPacketTimeNs`. */
  onPacket(now: CycleTime): void {
    scratchCell.value = now.ns;
    storeInt64ReleaseCell(this.#buffer, (this.#slotOffset + LAST_PACKET_TIME_OFFSET) >> 3, scratchCell);
  }

  /** Writer: receiver. True if the stream has ended. The end position is in the log's metadata. */
  get isEndOfStream(): boolean {
    return this.#getFlag(IS_EOS_OFFSET);
  }
  endStream(): void {
    this.#setFlag(IS_EOS_OFFSET, true);
    this.#notifyConductor();
  }

  /** Writer: receiver. The last measured round-trip time. `rttChangeNumber` changes with each measurement. */
  get rttNs(): number {
    return this.#buffer.getRoundedInt64Volatile(this.#slotOffset + RTT_OFFSET);
  }
  get rttChangeNumber(): number {
    return this.#buffer.getInt32Volatile(this.#slotOffset + RTT_CHANGE_OFFSET);
  }
  onRtt(rttNs: number): void {
    this.#buffer.putInt64Release(this.#slotOffset + RTT_OFFSET, rttNs);
    this.#increment(RTT_CHANGE_OFFSET);
    this.#notifyConductor();
  }

  /** Writer: receiver. The publication was revoked. */
  get isRevoked(): boolean {
    return this.#getFlag(IS_REVOKED_OFFSET);
  }
  set isRevoked(value: boolean) {
    this.#setFlag(IS_REVOKED_OFFSET, value);
    this.#notifyConductor();
  }

  /** Writer: receiver. A subscriber has rejected the image, and the receiver inserts no more packets. */
  get isRejected(): boolean {
    return this.#getFlag(IS_REJECTED_OFFSET);
  }
  set isRejected(value: boolean) {
    this.#setFlag(IS_REJECTED_OFFSET, value);
  }

  /** Writer: receiver. The number of transports that have received a packet within the liveness timeout. */
  get activeTransportCount(): number {
    return this.#buffer.getInt32Volatile(this.#slotOffset + TRANSPORT_COUNT_OFFSET);
  }
  set activeTransportCount(value: number) {
    this.#buffer.putInt32Release(this.#slotOffset + TRANSPORT_COUNT_OFFSET, value);
  }

  /** Writer: receiver. The position in its last status message. It inserts no packets below this position. */
  get sentSmPosition(): number {
    return this.#buffer.getRoundedInt64Volatile(this.#slotOffset + SENT_SM_POSITION_OFFSET);
  }

  putSentSmPosition(position: Int64Cell): void {
    storeInt64ReleaseCell(this.#buffer, (this.#slotOffset + SENT_SM_POSITION_OFFSET) >> 3, position);
  }

  /** Writer: receiver. True if it ignores further packets, as there are no subscriptions or the image timed out. */
  get isDeactivated(): boolean {
    return this.#getFlag(IS_DEACTIVATED_OFFSET);
  }
  set isDeactivated(value: boolean) {
    this.#setFlag(IS_DEACTIVATED_OFFSET, value);
    this.#notifyConductor();
  }

  #gapOffset(index: number): number {
    return this.#gapsStart + (index & (GAP_RING_CAPACITY - 1)) * GAP_ENTRY_LENGTH;
  }

  #beginWrite(offset: number): number {
    const changeNumber = (this.#buffer.getInt32(this.#slotOffset + offset) + 1) | 0;
    this.#buffer.putInt32Release(this.#slotOffset + offset, changeNumber);
    fenceAfterRelease(); // a reader that sees a new value must also see the new change number
    return changeNumber;
  }

  /** Increments the conductor's change number and wakes the receiver. Call this method after writing the values. */
  #notifyReceiver(): void {
    this.#increment(CONDUCTOR_CHANGE_OFFSET);
    this.#receiverWakes.wake(this.#slotIndex);
  }

  #notifyConductor(): void {
    this.#increment(RECEIVER_CHANGE_OFFSET);
    this.#conductorWakes.wake(this.#slotIndex);
  }

  #increment(offset: number): void {
    this.#buffer.putInt32Release(this.#slotOffset + offset, (this.#buffer.getInt32(this.#slotOffset + offset) + 1) | 0);
  }

  #getFlag(offset: number): boolean {
    return this.#buffer.getInt32Volatile(this.#slotOffset + offset) === 1;
  }

  #setFlag(offset: number, value: boolean): void {
    this.#buffer.putInt32Release(this.#slotOffset + offset, value ? 1 : 0);
  }
}
