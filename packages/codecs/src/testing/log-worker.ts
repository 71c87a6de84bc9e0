// SPDX-License-Identifier: Apache-2.0
/** For tests: a thread that appends to a shared log as fast as the position limit allows. */

import { AtomicBuffer } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { exclusivePosition, initExclusiveWriter } from '../logbuffer/exclusive-append.ts';
import { FRAME_ALIGNMENT } from '../logbuffer/frame-descriptor.ts';
import { checkedPartsLength } from '../logbuffer/message-parts.ts';
import { PublicationLog } from '../logbuffer/publication-log.ts';
import {
  appendMessage,
  appendMessageExclusive,
  appendParts,
  appendPartsExclusive,
  claimFrame,
  claimFrameExclusive,
  locateTail,
} from './append.ts';
import { messageLength, putMessage, wrapTestLog } from './test-log.ts';

/** The `workerData` of a thread that runs `runLogWorker`. */
export interface LogWorkerData {
  readonly memory: SharedArrayBuffer;
  /**
   * Three int32 words: the position limit in units of 32 bytes, a flag that stops the thread, and the number of threads
   * that are ready to start.
   */
  readonly control: SharedArrayBuffer;
  readonly producerCount: number;
  readonly termLength: number;
  readonly producer: number;
  readonly messageCount: number;
  readonly seed: number;
  readonly isExclusive: boolean;
}

const READY_COUNT_INDEX = 2;

/** Appends all messages. Returns early if an append fails while the stop flag is set. */
export function runLogWorker(data: LogWorkerData): void {
  const log = new PublicationLog(wrapTestLog(data.memory, data.termLength));
  if (data.isExclusive) {
    initExclusiveWriter(log);
  }
  const control = new Int32Array(data.control);
  const random = new SeededRandom(data.seed);
  const source = AtomicBuffer.allocate(log.maxMessageLength);
  waitForAllProducers(control, data.producerCount);
  for (let sequence = 0; sequence < data.messageCount; sequence++) {
    const length = messageLength(data.seed, sequence, log.maxMessageLength);
    putMessage(source, data.producer, sequence, length);
    const appendVariant = random.nextInt(4);
    while (append(log, data.isExclusive, source, length, appendVariant, control) < 0) {
      if (Atomics.load(control, 1) !== 0) {
        return;
      }
    }
  }
}

function append(
  log: PublicationLog,
  isExclusive: boolean,
  source: AtomicBuffer,
  length: number,
  appendVariant: number,
  control: Int32Array,
): number {
  const position = isExclusive ? exclusivePosition(log) : locateTail(log);
  if (position < 0 || position >= Atomics.load(control, 0) * FRAME_ALIGNMENT) {
    return -1;
  }
  if (appendVariant === 0 && length <= log.maxPayloadLength) {
    return commitClaim(log, isExclusive ? claimFrameExclusive(log, length) : claimFrame(log, length), source, length);
  }
  if (appendVariant === 1) {
    const splitAt = length >> 1;
    const parts = [
      { buffer: source, offset: 0, length: splitAt },
      { buffer: source.bytes, offset: splitAt, length: length - splitAt },
    ];
    const total = checkedPartsLength(parts);
    return isExclusive ? appendPartsExclusive(log, parts, total, undefined) : appendParts(log, parts, total, undefined);
  }
  const bytes = appendVariant === 2 ? source.bytes : source;
  return isExclusive
    ? appendMessageExclusive(log, bytes, 0, length, undefined)
    : appendMessage(log, bytes, 0, length, undefined);
}

function commitClaim(log: PublicationLog, position: number, source: AtomicBuffer, length: number): number {
  if (position > 0) {
    log.termBuffer.putBytes(log.frameOffset + 32, source, 0, length);
    log.termBuffer.putInt32Release(log.frameOffset, length + 32);
  }
  return position;
}

/** Waits until all threads are ready. They start slowly, so the first could otherwise end before the last starts. */
function waitForAllProducers(control: Int32Array, producerCount: number): void {
  let readyCount = Atomics.add(control, READY_COUNT_INDEX, 1) + 1;
  Atomics.notify(control, READY_COUNT_INDEX);
  while (readyCount < producerCount) {
    Atomics.wait(control, READY_COUNT_INDEX, readyCount);
    readyCount = Atomics.load(control, READY_COUNT_INDEX);
  }
}
