// SPDX-License-Identifier: Apache-2.0
/**
 * Validates received datagrams: first their structure, then their field values.
 *
 * @hot
 */

import type { AtomicBuffer } from '@aeron/core/internal';
import {
  ERROR_FRAME_MAX_MESSAGE_LENGTH,
  FRAME_PROTOCOL_VERSION,
  FrameType,
  MAX_UDP_PAYLOAD_LENGTH,
} from '../protocol/frame-type.ts';
import { DATA_HEADER_BLOCK_LENGTH } from '../protocol/generated/data-header.ts';
import { ERROR_FRAME_MIN_LENGTH, type ErrorFlyweight } from '../protocol/generated/error-frame.ts';
import {
  FRAME_HEADER_BLOCK_LENGTH,
  FRAME_HEADER_FRAME_LENGTH_OFFSET,
  FRAME_HEADER_TYPE_OFFSET,
  FRAME_HEADER_VERSION_OFFSET,
} from '../protocol/generated/frame-header.ts';
import { NAK_BLOCK_LENGTH, type NakFlyweight } from '../protocol/generated/nak.ts';
import { RESOLUTION_ENTRY_IPV4_MIN_LENGTH } from '../protocol/generated/resolution-entry-ipv4.ts';
import { RESPONSE_SETUP_BLOCK_LENGTH } from '../protocol/generated/response-setup.ts';
import { RTT_MEASUREMENT_BLOCK_LENGTH } from '../protocol/generated/rtt-measurement.ts';
import { SETUP_BLOCK_LENGTH, type SetupFlyweight } from '../protocol/generated/setup.ts';
import {
  STATUS_MESSAGE_BLOCK_LENGTH,
  STATUS_MESSAGE_MIN_LENGTH,
  type StatusMessageFlyweight,
} from '../protocol/generated/status-message.ts';
import { FRAME_ALIGNMENT } from './frame-descriptor.ts';
import { TERM_MAX_LENGTH, TERM_MIN_LENGTH } from './log-buffer-descriptor.ts';

// Checks of a received frame's field values, which run after `isFrameValid`. They protect streams from forged and
// corrupt frames, and must not allocate.

const FRAME_ALIGNMENT_MASK = FRAME_ALIGNMENT - 1;

/** Whether the range of a NAK is inside of a term. @source aeron-client/NakFlyweight */
export function isNakValid(nak: NakFlyweight, termLength: number): boolean {
  const termOffset = nak.termOffset;
  const length = nak.length;
  return isTermOffsetValid(termOffset, termLength) && length >= 0 && termOffset + length <= termLength;
}

/** Whether position and window of a status message are valid. @source aeron-client/StatusMessageFlyweight */
export function isStatusMessageValid(statusMessage: StatusMessageFlyweight, termLength: number): boolean {
  const windowLength = statusMessage.receiverWindowLength;
  return (
    isTermOffsetValid(statusMessage.consumptionTermOffset, termLength) &&
    windowLength >= 0 &&
    windowLength <= termLength >> 1
  );
}

/**
 * Whether a status message ends either after its fixed fields or after a group tag. Only flow control with group tags
 * needs this check. For other uses, a status message may carry other data after its fixed fields.
 */
export function isGroupTagValid(statusMessage: StatusMessageFlyweight): boolean {
  const frameLength = statusMessage.frameLength;
  return frameLength === STATUS_MESSAGE_MIN_LENGTH || frameLength === STATUS_MESSAGE_BLOCK_LENGTH;
}

/** Whether the stream parameters of a setup frame are valid. @source aeron-client/SetupFlyweight */
export function isSetupValid(setup: SetupFlyweight): boolean {
  const termLength = setup.termLength;
  const mtuLength = setup.mtuLength;
  return (
    termLength >= TERM_MIN_LENGTH &&
    termLength <= TERM_MAX_LENGTH &&
    (termLength & (termLength - 1)) === 0 &&
    isTermOffsetValid(setup.termOffset, termLength) &&
    mtuLength >= DATA_HEADER_BLOCK_LENGTH &&
    mtuLength <= MAX_UDP_PAYLOAD_LENGTH &&
    (mtuLength & FRAME_ALIGNMENT_MASK) === 0
  );
}

/**
 * Whether the message of an error frame fits into the frame and is not too long.
 *
 * @source aeron-client/ErrorFlyweight
 */
export function isErrorFrameValid(error: ErrorFlyweight): boolean {
  const messageLength = error.messageLength;
  return (
    messageLength >= 0 &&
    messageLength <= ERROR_FRAME_MAX_MESSAGE_LENGTH &&
    ERROR_FRAME_MIN_LENGTH + messageLength <= error.frameLength
  );
}

function isTermOffsetValid(termOffset: number, termLength: number): boolean {
  return termOffset >= 0 && termOffset < termLength && (termOffset & FRAME_ALIGNMENT_MASK) === 0;
}

// The minimum length for an unsupported frame type. No datagram is this long, so such frames are rejected.

const UNSUPPORTED_TYPE_MIN_LENGTH = 0x7fffffff;

/**
 * Whether the first frame of a datagram may be read. Call this function before reading any field. The function must not
 * allocate. Invalid datagrams are dropped and counted.
 *
 * @param length of the datagram in bytes.
 * @source aeron-driver/UdpChannelTransport
 */
export function isFrameValid(buffer: AtomicBuffer, offset: number, length: number): boolean {
  if (length <= FRAME_HEADER_BLOCK_LENGTH || offset < 0 || offset + length > buffer.capacity) {
    return false;
  }
  const frameLength = buffer.view.getInt32(offset + FRAME_HEADER_FRAME_LENGTH_OFFSET, true);
  if (frameLength < 0 || buffer.getUint8(offset + FRAME_HEADER_VERSION_OFFSET) !== FRAME_PROTOCOL_VERSION) {
    return false;
  }
  const type = buffer.view.getUint16(offset + FRAME_HEADER_TYPE_OFFSET, true);
  if (type === FrameType.DATA || type === FrameType.PAD) {
    // Check the length of the datagram, not the frame length. A heartbeat's frame length is 0, and a padding frame's
    // length exceeds that of its datagram.
    return length >= DATA_HEADER_BLOCK_LENGTH && (length & FRAME_ALIGNMENT_MASK) === 0;
  }
  return length >= minimumFrameLength(type) && frameLength <= length;
}

/** The minimum length in bytes for this frame type. For an unsupported type, it is larger than any datagram. */
function minimumFrameLength(type: number): number {
  switch (type) {
    case FrameType.NAK:
      return NAK_BLOCK_LENGTH;
    case FrameType.SM:
      return STATUS_MESSAGE_MIN_LENGTH;
    case FrameType.ERR:
      return ERROR_FRAME_MIN_LENGTH;
    case FrameType.SETUP:
      return SETUP_BLOCK_LENGTH;
    case FrameType.RTTM:
      return RTT_MEASUREMENT_BLOCK_LENGTH;
    case FrameType.RES:
      return FRAME_HEADER_BLOCK_LENGTH + RESOLUTION_ENTRY_IPV4_MIN_LENGTH;
    case FrameType.RSP_SETUP:
      return RESPONSE_SETUP_BLOCK_LENGTH;
    default:
      return UNSUPPORTED_TYPE_MIN_LENGTH;
  }
}
