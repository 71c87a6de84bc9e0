// SPDX-License-Identifier: Apache-2.0
/** The log of an IPC publication in plain memory, with a publisher and a subscriber. For tests. */

import {
  computeLogLength,
  computeTermOffsetFromPosition,
  FRAME_ALIGNMENT,
  framedLength,
  indexByPosition,
  initialiseLog,
  PublicationLog,
} from '@aeron/codecs/internal';
import { appendMessage, claimFrame, claimTail, locateTail } from '@aeron/codecs/testing/append';
import { AtomicBuffer, AtomicCounter } from '@aeron/core/internal';
import { ipcLogParameters } from '../conductor/log-parameters.ts';
import { MappedLog } from '../resources/mapped-log.ts';
import type { PublicationParams } from '../rules/publication-params.ts';

export const TERM_LENGTH = 64 * 1024;
const PAGE_SIZE = 4096;
const COUNTER_COUNT = 32;
const COUNTER_LENGTH = 128;

/** The parameters of a publication whose channel URI sets no parameters. */
export const DEFAULT_PUBLICATION_PARAMS: PublicationParams = {
  termLength: TERM_LENGTH,
  mtuLength: 1408,
  publicationWindowLength: TERM_LENGTH / 2,
  sessionId: undefined,
  entityTag: -1n,
  position: undefined,
  lingerTimeoutNs: 5e9,
  untethered: { windowLimitNs: 5e9, lingerNs: 5e9, restingNs: 10e9 },
  maxResend: 16,
  signalEos: true,
  isSparse: true,
  spiesSimulateConnection: false,
  isResponse: false,
  responseCorrelationId: -1,
};

export class IpcLog {
  readonly mapped: MappedLog;
  readonly values = AtomicBuffer.allocate(COUNTER_COUNT * COUNTER_LENGTH);
  readonly start: { readonly initialTermId: number; readonly termId: number; readonly termOffset: number };
  isUnmapped = false;
  readonly #publisher: PublicationLog;
  #nextCounterId = 0;

  constructor(start = { initialTermId: 7, termId: 7, termOffset: 0 }, isExclusive = false, termLength = TERM_LENGTH) {
    const length = computeLogLength(termLength, PAGE_SIZE);
    this.start = start;
    this.mapped = new MappedLog(
      {
        path: '/log',
        length,
        memory: new ArrayBuffer(length),
        memoryOffset: 0,
        sync: () => undefined,
        discard: () => false,
        unmap: () => {
          this.isUnmapped = true;
        },
      },
      termLength,
    );
    const params = { ...DEFAULT_PUBLICATION_PARAMS, termLength };
    const stream = { registrationId: 1, sessionId: 2, streamId: 3, isExclusive, params, start };
    initialiseLog(this.mapped.metadata, ipcLogParameters(stream, PAGE_SIZE));
    this.#publisher = new PublicationLog(this.mapped);
  }

  newCounter(): AtomicCounter {
    return new AtomicCounter(this.values, this.#nextCounterId++);
  }

  /** Publishes `length` bytes, each set to `fill`. @returns the new position, or a negative offer result. */
  publish(length: number, fill = 0xff): number {
    locateTail(this.#publisher);
    return appendMessage(this.#publisher, new Uint8Array(length).fill(fill), 0, length, undefined);
  }

  /** Claims a frame but never commits it, like a publisher that crashes. */
  claimAndDie(length: number): number {
    locateTail(this.#publisher);
    return claimFrame(this.#publisher, length);
  }

  /** Advances the tail without writing a frame header, like a crashing publisher. @returns the claim's end position. */
  simulateCrashAfterClaim(length: number): number {
    locateTail(this.#publisher);
    return claimTail(this.#publisher, framedLength(this.#publisher, length));
  }

  /** Publishes messages until the log has reached the position. */
  publishToPosition(position: number): void {
    for (let reachedPosition = 0; reachedPosition < position;) {
      const result = this.publish(1024 - FRAME_ALIGNMENT);
      reachedPosition = result > 0 ? result : reachedPosition;
    }
  }

  frameLengthAt(position: number): number {
    const term = this.mapped.terms[indexByPosition(position, this.mapped.termLength)] as AtomicBuffer;
    return term.getInt32Volatile(computeTermOffsetFromPosition(position, this.mapped.termLength));
  }

  /** Whether `length` bytes from the stream position `start` are all zero. */
  isZero(start: number, length: number): boolean {
    const term = this.mapped.terms[indexByPosition(start, this.mapped.termLength)] as AtomicBuffer;
    return term
      .subarray(computeTermOffsetFromPosition(start, this.mapped.termLength), length)
      .every((byte) => byte === 0);
  }
}
