// SPDX-License-Identifier: Apache-2.0
/**
 * Formats the first frame of a datagram, with the field labels that Aeron uses. A frame that is shorter than its header
 * is printed as `...`.
 *
 * @source aeron-driver/DriverProtocolBinaryRenderer
 */
import {
  type DissectedFields,
  FRAME_HEADER_BLOCK_LENGTH,
  FRAME_HEADER_FLAGS_OFFSET,
  FRAME_HEADER_TYPE_OFFSET,
  FrameType,
  frameByType,
  resolutionEntryFlyweight,
} from '@aeron/codecs/internal';
import { AtomicBuffer, hexDump, printable } from '@aeron/core/internal';
import { formatBits, modernAddress, quoteString, TRUNCATION_MARK } from './plain-text.ts';

const DATA_HEADER_LENGTH = 32;

/** Each frame type's name and its fields in print order. An item is `label=field`, or `field` if both are the same. */
const FORMAT_BY_FRAME_TYPE: Readonly<Record<number, readonly [type: string, keys: string]>> = {
  [FrameType.DATA]: ['DATA', 'sessionId streamId termId termOffset'],
  [FrameType.PAD]: ['PAD', 'sessionId streamId termId termOffset'],
  [FrameType.SM]: [
    'SM',
    'sessionId streamId termId=consumptionTermId termOffset=consumptionTermOffset receiverWindowLength receiverId',
  ],
  [FrameType.NAK]: ['NAK', 'sessionId streamId termId termOffset length'],
  [FrameType.SETUP]: ['SETUP', 'sessionId streamId activeTermId initialTermId termOffset termLength mtu=mtuLength ttl'],
  [FrameType.RTTM]: ['RTT', 'sessionId streamId echoTimestampNs receptionDelta=receptionDeltaNs receiverId'],
  [FrameType.ERR]: ['ERR', 'sessionId streamId receiverId groupTag errorCode'],
  [FrameType.RSP_SETUP]: ['RSP_SETUP', 'sessionId streamId responseSessionId'],
};

/** Formats the first frame of a datagram. @param isContentShown whether to append a hex dump of the payload. */
export function frameText(bytes: Uint8Array, isContentShown: boolean): string {
  if (bytes.length < FRAME_HEADER_BLOCK_LENGTH) {
    return TRUNCATION_MARK;
  }
  const buffer = new AtomicBuffer(bytes);
  const type = buffer.getUint16(FRAME_HEADER_TYPE_OFFSET);
  if (type === FrameType.RES) {
    return formatResolutionFrame(buffer);
  }
  const line = FORMAT_BY_FRAME_TYPE[type];
  const row = frameByType(type);
  if (line === undefined || row === undefined) {
    return `type=UNKNOWN(${type})`;
  }
  if (bytes.length < row.layout.minLength) {
    return TRUNCATION_MARK;
  }
  const [name, keys] = line;
  const fields = row.layout.dissect(buffer, 0, Math.max(bytes.length, row.layout.minLength));
  if ('problem' in fields) {
    return TRUNCATION_MARK;
  }
  const head = `type=${name} flags=${formatBits(Number(fields['flags']))} frameLength=${fields['frameLength']}`;
  const text = [head, ...keys.split(' ').map((key) => formatField(key, fields))].join(' ');
  switch (type) {
    case FrameType.ERR:
      return `${text} errorMessage=${quoteString(String(fields['message']))}`;
    case FrameType.DATA:
    case FrameType.PAD:
      return isContentShown ? text + payloadText(bytes, Number(fields['frameLength'])) : text;
    default:
      return text;
  }
}

/** Fields of the first frame, for structured output; undefined when the frame is shorter than its header. */
export function frameFields(bytes: Uint8Array): DissectedFields | undefined {
  if (bytes.length < FRAME_HEADER_BLOCK_LENGTH) {
    return undefined;
  }
  const buffer = new AtomicBuffer(bytes);
  const type = buffer.getUint16(FRAME_HEADER_TYPE_OFFSET);
  const row = frameByType(type);
  const fields =
    row !== undefined && bytes.length >= row.layout.minLength && row.layout.dissect(buffer, 0, bytes.length);
  return fields === undefined || fields === false || 'problem' in fields
    ? { type }
    : { ...fields, type: FORMAT_BY_FRAME_TYPE[type]?.[0] ?? row?.name ?? type };
}

function formatField(key: string, fields: DissectedFields): string {
  const [label = key, field = label] = key.split('=');
  return `${label}=${fields[field]}`;
}

function payloadText(bytes: Uint8Array, frameLength: number): string {
  const payload = bytes.subarray(DATA_HEADER_LENGTH, Math.min(bytes.length, frameLength));
  if (payload.length === 0) {
    return '';
  }
  const truncatedLength = frameLength - DATA_HEADER_LENGTH - payload.length;
  return ` payload=\n${hexDump(payload)}${truncatedLength > 0 ? `${TRUNCATION_MARK}${truncatedLength} bytes truncated` : ''}`;
}

function formatResolutionFrame(buffer: AtomicBuffer): string {
  const flags = formatBits(buffer.getUint8(FRAME_HEADER_FLAGS_OFFSET));
  const frameLength = buffer.getInt32(0);
  const end = Math.min(frameLength, buffer.capacity);
  let text = `type=RES flags=${flags} frameLength=${frameLength}`;
  for (let at = FRAME_HEADER_BLOCK_LENGTH; at < end;) {
    const remaining = end - at;
    const entry = resolutionEntryFlyweight(buffer.getInt8(at));
    if (entry === undefined) {
      return `${text} ${TRUNCATION_MARK} invalid resType=${buffer.getInt8(at)}`;
    }
    if (entry.wrap(buffer, at).validate(remaining) !== undefined) {
      return `${text} ${TRUNCATION_MARK} ${remaining} bytes left`;
    }
    text += ` [resType=${entry.resolutionType} flags=${formatBits(entry.flags)} port=${entry.udpPort} ageInMs=${entry.ageInMs} address=${modernAddress(entry.address)} name=${printable(entry.hostName)}]`;
    at += Math.max(entry.encodedLength, 1);
  }
  return text;
}
