// SPDX-License-Identifier: Apache-2.0
/**
 * log-inspector: dumps the log buffer file of a publication or an image, even while it is in use. Read-only.
 *
 * @source aeron-samples/LogInspector, LogInspectorCli
 */

import {
  activeTermCount,
  computePosition,
  DataHeaderFlyweight,
  FRAME_ALIGNMENT,
  DATA_HEADER_BLOCK_LENGTH as HEADER_LENGTH,
  indexByTermCount,
  isConnected,
  LOG_METADATA_DEFAULT_FRAME_HEADER_OFFSET,
  LOG_METADATA_END_OF_STREAM_POSITION_OFFSET,
  LogBuffers,
  packTail,
  RawTail,
} from '@aeron/codecs/internal';
import { type AtomicBuffer, formatLongDate, printableLines } from '@aeron/core/internal';
import { jsonLine } from './text.ts';
import { joinLines, type ToolContext } from './tool-context.ts';

const SEPARATOR_LINE = '='.repeat(70);
const FLAG_BITS = 8;

export interface InspectOptions {
  readonly path: string;
  /** Maximum number of bytes to show of each message body. */
  readonly dumpLimit: number;
  readonly format: BodyFormat;
  readonly skipDefaultHeader: boolean;
  /** Whether to search for frames after gaps. */
  readonly scanOverZeroes: boolean;
  /** Whether the output is a terminal, so that control characters must be replaced. */
  readonly isTerminal: boolean;
}

/** Dumps a log file. @throws AeronError LOG_BUFFER_CORRUPT if it is not a log; FILE_ACCESS or MAPPING if unreadable. */
export function* inspectLog({ platform, json, signal }: ToolContext, options: InspectOptions): Generator<string> {
  const log = LogBuffers.map(platform.mapper, options.path, 'read-only');
  try {
    const info = logInfo(log);
    const title = `${formatLongDate(platform.clock.epochMs())} Inspection dump for ${options.path}`;
    const { defaultHeader, ...fields } = info;
    yield json
      ? jsonLine({ path: options.path, ...fields, defaultHeader: headerInfo(defaultHeader) })
      : joinLines([SEPARATOR_LINE, title, SEPARATOR_LINE]);
    yield json ? '' : joinLines(infoLines(info, options.skipDefaultHeader));
    for (const [index, term] of log.terms.entries()) {
      yield json ? '' : joinLines(['', SEPARATOR_LINE, `Index ${index} Term Data`, '']);
      for (const slot of framesOf(term, options.scanOverZeroes)) {
        if (signal.aborted) {
          return;
        }
        yield* json ? frameDocument(index, slot, options) : formatFrame(slot, options);
      }
    }
  } finally {
    log.close();
  }
}

/** Formats the metadata of a log. */
function infoLines(info: LogInfo, skipDefaultHeader: boolean): string[] {
  return [
    `   Is connected: ${info.isConnected}`,
    `Initial term id: ${info.initialTermId}`,
    `     Term count: ${info.termCount}`,
    `   Active index: ${info.activeIndex}`,
    `    Term length: ${info.termLength}`,
    `     MTU length: ${info.mtuLength}`,
    `      Page size: ${info.pageSize}`,
    `   EOS position: ${info.endOfStreamPosition}`,
    '',
    ...(skipDefaultHeader ? [] : [`default ${headerText(info.defaultHeader)}`]),
    '',
    ...info.tails.map(tailLine),
  ];
}

function tailLine({ termOffset, termId, rawTail, position }: TailInfo, index: number): string {
  return `Index ${index} Term Meta Data termOffset=${termOffset} termId=${termId} rawTail=${rawTail} position=${position}`;
}

/** Formats a frame header as Java Aeron prints it. */
function headerText(header: DataHeaderFlyweight): string {
  const { frameLength, version, type, termOffset, sessionId, streamId, termId, reservedValue } = header;
  return (
    `DATA Header{frame-length=${frameLength} version=${version} flags=${flagBits(header)} type=${type} ` +
    `term-offset=${termOffset} session-id=${sessionId} stream-id=${streamId} term-id=${termId} reserved-value=${reservedValue}}`
  );
}

function flagBits({ flags }: DataHeaderFlyweight): string {
  return flags.toString(2).padStart(FLAG_BITS, '0');
}

function* formatFrame(slot: FrameSlot, options: InspectOptions): Generator<string> {
  yield `${slot.offset}: ${headerText(slot.header)}\n`;
  if (slot.kind !== 'zeros') {
    yield* bodyOf(slot, options);
    yield '\n';
  }
}

function bodyOf({ header, bodyOffset, bodyLength }: FrameSlot, options: InspectOptions): Generator<string> {
  const length = Math.min(bodyLength, options.dumpLimit);
  return bodyText(header.buffer, bodyOffset, length, options.format, options.isTerminal);
}

/** Formats a frame, complete or not, as a line of JSON. Yields nothing for a gap. */
function* frameDocument(partition: number, slot: FrameSlot, options: InspectOptions): Generator<string> {
  if (slot.kind === 'frame' || slot.header.frameLength < 0) {
    const isComplete = slot.kind === 'frame';
    const body = isComplete ? [...bodyOf(slot, { ...options, isTerminal: false })].join('') : undefined;
    yield jsonLine({ partition, offset: slot.offset, ...headerInfo(slot.header), isComplete, body });
  }
}

function headerInfo(header: DataHeaderFlyweight): object {
  const { frameLength, version, type, termOffset, sessionId, streamId, termId, reservedValue } = header;
  const flags = flagBits(header);
  return { frameLength, version, flags, type, termOffset, sessionId, streamId, termId, reservedValue };
}

// Formats message bodies as hexadecimal digits or characters. Works in chunks, because a body can exceed the maximum
// length of a string. Pure.

/** Format of message bodies. */
export type BodyFormat = 'hex' | 'ascii';

const CHUNK_LENGTH = 64 * 1024;
const ASCII_END = 0x80;

/**
 * Yields a message body as text, in chunks.
 *
 * @param isTerminal true for a terminal: control characters are then escaped. Otherwise they stay unchanged, and
 * non-ASCII bytes are printed as NUL.
 */
export function* bodyText(
  { bytes }: AtomicBuffer,
  offset: number,
  length: number,
  format: BodyFormat,
  isTerminal = false,
): Generator<string> {
  for (let at = offset; at < offset + length; at += CHUNK_LENGTH) {
    const chunk = bytes.subarray(at, Math.min(at + CHUNK_LENGTH, offset + length));
    if (format === 'hex') {
      yield Buffer.from(chunk).toString('hex').toUpperCase();
    } else {
      const text = Buffer.from(chunk.map((byte) => (byte < ASCII_END ? byte : 0))).toString('latin1');
      yield isTerminal ? printableLines(text) : text;
    }
  }
}

/** A decoded tail counter. */
export interface TailInfo {
  /** The tail's offset in its term. It can exceed the term length. */
  readonly termOffset: number;
  readonly termId: number;
  readonly rawTail: bigint;
  /** Stream position. Negative for a partition that was never used. */
  readonly position: number;
}

type LogInfo = ReturnType<typeof logInfo>;

function logInfo(log: LogBuffers) {
  const { metadata, termLength, mtuLength, pageSize, initialTermId } = log;
  const termCount = activeTermCount(metadata);
  return {
    isConnected: isConnected(metadata),
    initialTermId,
    termCount,
    activeIndex: indexByTermCount(termCount),
    termLength,
    mtuLength,
    pageSize,
    // It is the maximum int64 until the end is known.
    endOfStreamPosition: metadata.getBigInt64Volatile(LOG_METADATA_END_OF_STREAM_POSITION_OFFSET),
    defaultHeader: new DataHeaderFlyweight().wrap(metadata, LOG_METADATA_DEFAULT_FRAME_HEADER_OFFSET),
    tails: log.terms.map((_, index) => tailInfo(log, index)),
  };
}

function tailInfo({ metadata, termLength, initialTermId }: LogBuffers, index: number): TailInfo {
  const tail = new RawTail().read(metadata, index);
  const { termId, claimedLength } = tail;
  return {
    termOffset: claimedLength,
    termId,
    rawTail: packTail(termId, claimedLength),
    position: computePosition(termId, tail.termOffset(termLength), termLength, initialTermId),
  };
}

// Iterates over the frames of a term, even if the term is being written, has gaps, or is corrupt. It never writes, and
// never reads beyond the term.

/**
 * - `frame`: a complete frame.
 * - `zeros`: no frame; the iteration continues after the zeros.
 * - `rest`: no frame, or an incomplete one; the iteration ends.
 */
export type FrameSlotKind = 'frame' | 'zeros' | 'rest';

/** An offset in a term at which a frame header may start. */
export interface FrameSlot {
  readonly kind: FrameSlotKind;
  /** Offset in the term, bytes. */
  readonly offset: number;
  /** The frame header. The flyweight is reused, so it is valid only until the next step of the iteration. */
  readonly header: DataHeaderFlyweight;
  /** The offset of the data after the header. `bodyLength` is capped at the end of the term. */
  readonly bodyOffset: number;
  readonly bodyLength: number;
}

/**
 * Iterates over a term's frames. @param scanOverZeroes whether to continue after gaps left by a late join or a loss.
 */
export function* framesOf(term: AtomicBuffer, scanOverZeroes: boolean): Generator<FrameSlot> {
  const header = new DataHeaderFlyweight();
  for (let offset = 0; offset + HEADER_LENGTH <= term.capacity;) {
    header.wrap(term, offset);
    const { frameLength } = header;
    const bodyOffset = offset + HEADER_LENGTH;
    const remaining = term.capacity - bodyOffset;
    if (frameLength >= HEADER_LENGTH) {
      yield { kind: 'frame', offset, header, bodyOffset, bodyLength: Math.min(frameLength - HEADER_LENGTH, remaining) };
      offset += alignedLength(frameLength);
    } else if (frameLength === 0 && scanOverZeroes) {
      yield { kind: 'zeros', offset, header, bodyOffset, bodyLength: 0 };
      offset += FRAME_ALIGNMENT;
    } else {
      yield { kind: 'rest', offset, header, bodyOffset, bodyLength: remaining };
      return;
    }
  }
}

/**
 * Rounds a frame length up to the frame alignment. Bit masks are avoided, because they could turn a very large, corrupt
 * length into a negative number.
 */
function alignedLength(frameLength: number): number {
  return Math.ceil(frameLength / FRAME_ALIGNMENT) * FRAME_ALIGNMENT;
}
