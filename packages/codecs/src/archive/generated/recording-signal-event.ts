// SPDX-License-Identifier: Apache-2.0
/**
 * RecordingSignalEvent, generated from tools/codegen/tables/archive/responses.layout.ts: change the table, never this
 * file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  describeMessage,
  getExactInt64,
  NO_BUFFER,
  putInt64Data,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 24;
const BLOCK_LENGTH = 44;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The fields of RecordingSignalEvent as a plain object. */
export interface RecordingSignalEventFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly recordingId: number;
  readonly subscriptionId: number;
  readonly position: number;
  readonly signal: number;
}

/**
 * Notifies a client of a state change of its recording or replication.
 *
 * @source aeron-archive-codecs.xml template 24
 */
export class RecordingSignalEventFlyweight implements SbeFlyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  messageStart = 0;
  offset = 0;
  actingBlockLength = BLOCK_LENGTH;
  actingVersion = SCHEMA_VERSION;

  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number): this {
    buffer.putUint16(offset, BLOCK_LENGTH);
    buffer.putUint16(offset + 2, TEMPLATE_ID);
    buffer.putUint16(offset + 4, SCHEMA_ID);
    buffer.putUint16(offset + 6, SCHEMA_VERSION);
    return this.wrap(buffer, offset);
  }

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.wrapWithoutHeader(
      buffer,
      offset + 8,
      buffer.view.getUint16(offset, true),
      buffer.view.getUint16(offset + 6, true),
    );
    this.messageStart = offset;
    return this;
  }

  wrapWithoutHeader(buffer: AtomicBuffer, offset: number, blockLength = BLOCK_LENGTH, version = SCHEMA_VERSION): this {
    this.buffer = buffer;
    this.messageStart = offset;
    this.offset = offset;
    this.actingBlockLength = blockLength;
    this.actingVersion = version;
    return this;
  }

  /** Session id that the archive assigned to the client when it connected. */
  get controlSessionId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set controlSessionId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** Chosen by the client. The response carries it. */
  get correlationId(): number | bigint {
    return getExactInt64(this.buffer, this.offset + 8);
  }

  set correlationId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 8, value);
  }

  get recordingId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set recordingId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  get subscriptionId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set subscriptionId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Position of the recording at that moment. -1: none. */
  get position(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 32);
  }

  set position(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 32, value);
  }

  /** One of RecordingSignal. */
  get signal(): number {
    return this.buffer.getInt32(this.offset + 40);
  }

  set signal(value: number) {
    this.buffer.putInt32(this.offset + 40, value);
  }

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 52;
  }

  get encodedLength(): number {
    return this.offset + this.actingBlockLength - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 44;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): RecordingSignalEventFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      recordingId: this.recordingId,
      subscriptionId: this.subscriptionId,
      position: this.position,
      signal: this.signal,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: RecordingSignalEventFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.recordingId = values.recordingId;
    this.subscriptionId = values.subscriptionId;
    this.position = values.position;
    this.signal = values.signal;
    return this;
  }

  toString(): string {
    return describeMessage('RecordingSignalEvent', this);
  }
}
