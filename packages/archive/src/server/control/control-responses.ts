// SPDX-License-Identifier: Apache-2.0
/** Encodes and sends all messages to the client of one control session. */

import type { ExclusivePublication } from '@aeron/client';
import {
  ChallengeFlyweight,
  ControlResponseCode,
  ControlResponseFlyweight,
  PingFlyweight,
  RecordingSignal,
  RecordingSignalEventFlyweight,
  StorageSpaceEventFlyweight,
} from '@aeron/codecs/archive';
import { AtomicBuffer } from '@aeron/core';
import { toError } from '@aeron/core/internal';
import type { StorageSpace } from '../../client/storage-space.ts';
import { ArchiveError } from '../../errors/archive-error.ts';
import type { ArchiveEvents } from '../../events/archive-events.ts';
import { PROTOCOL_VERSION } from './protocol-version.ts';
import { ResponseChannel } from './response-channel.ts';

/** Longer texts are cut, so that an error fits every response channel. */
const MAX_ERROR_MESSAGE_LENGTH = 2048;
/** Room for the longest message: a descriptor with three texts as long as a channel URI may be. */
const BUFFER_LENGTH = 16 * 1024;

/** The fields of a recording signal. */
export interface RecordingSignalFacts {
  /** Correlation id of the request that began the recording, replication or deletion. */
  readonly correlationId: number | bigint;
  readonly recordingId: number;
  /** -1: none. */
  readonly subscriptionId: number;
  /** -1: none. */
  readonly position: number;
  readonly signal: keyof typeof RecordingSignal;
}

/** The messages of all sessions are encoded here. Each is sent or copied before the next one. */
const buffer = AtomicBuffer.allocate(BUFFER_LENGTH);
const response = new ControlResponseFlyweight();
const signalEvent = new RecordingSignalEventFlyweight();
const challengeMessage = new ChallengeFlyweight();
const spaceEvent = new StorageSpaceEventFlyweight();
const pingMessage = new PingFlyweight();

export class ControlResponses extends ResponseChannel {
  readonly #controlSessionId: number;
  readonly #events: ArchiveEvents;

  constructor(controlSessionId: number, publication: ExclusivePublication, events: ArchiveEvents) {
    super(publication);
    this.#controlSessionId = controlSessionId;
    this.#events = events;
  }

  /** The request succeeded. @param relevantId its result; 0 if it has none. */
  ok(correlationId: number | bigint, relevantId: number | bigint = 0): void {
    this.send(buffer, this.#encodeResponse(correlationId, 'OK', relevantId));
  }

  /** Like `ok`, if that is possible now. @returns whether it was sent. */
  tryOk(correlationId: number | bigint, relevantId: number | bigint): boolean {
    return this.offer(buffer, this.#encodeResponse(correlationId, 'OK', relevantId));
  }

  /** The request failed. Errors without a reason of their own are GENERIC. */
  error(correlationId: number | bigint, thrown: unknown): void {
    const { message } = toError(thrown);
    const code = thrown instanceof ArchiveError ? thrown.errorCodeValue : 0;
    this.send(buffer, this.#encodeResponse(correlationId, 'ERROR', code, message));
  }

  /** Like `error`, if that is possible now. @returns whether it was sent. */
  tryError(correlationId: number | bigint, relevantId: number, message: string): boolean {
    return this.offer(buffer, this.#encodeResponse(correlationId, 'ERROR', relevantId, message));
  }

  /**
   * There is no such recording, or a listing has come to its end.
   *
   * @param recordingId the one that was looked for next.
   */
  recordingUnknown(correlationId: number | bigint, recordingId: number | bigint): void {
    this.send(buffer, this.#encodeResponse(correlationId, 'RECORDING_UNKNOWN', recordingId));
  }

  /** A listing of recording subscriptions has come to its end. */
  subscriptionUnknown(correlationId: number | bigint): void {
    this.send(buffer, this.#encodeResponse(correlationId, 'SUBSCRIPTION_UNKNOWN', 0));
  }

  signal({ signal, ...facts }: RecordingSignalFacts): void {
    const values = { controlSessionId: this.#controlSessionId, ...facts, signal: RecordingSignal[signal] };
    const length = signalEvent.wrapAndApplyHeader(buffer, 0).set(values).encodedLength;
    if (this.#events.isOn.RECORDING_SIGNAL) {
      this.#events.logMessage('RECORDING_SIGNAL', buffer, 0, length);
    }
    this.send(buffer, length);
  }

  /** Asks the client for more credentials. @returns whether that was sent. */
  tryChallenge(correlationId: number | bigint, encodedChallenge: Uint8Array): boolean {
    challengeMessage.wrapAndApplyHeader(buffer, 0).set({
      controlSessionId: this.#controlSessionId,
      correlationId,
      version: PROTOCOL_VERSION,
      encodedChallenge,
    });
    return this.offer(buffer, challengeMessage.encodedLength);
  }

  /**
   * Shows the client that the archive is alive. There are no pings while the response channel is filling up, because a
   * client that rarely polls would then be disconnected for not reading them.
   */
  ping(): void {
    if (this.hasAmpleRoom) {
      pingMessage.wrapAndApplyHeader(buffer, 0).set({ controlSessionId: this.#controlSessionId });
      this.offer(buffer, pingMessage.encodedLength);
    }
  }

  /**
   * Not an error response, because a cluster of the reference ends when it gets one about space. Skipped like a ping.
   */
  storageSpace(space: StorageSpace): void {
    if (this.hasAmpleRoom) {
      spaceEvent.wrapAndApplyHeader(buffer, 0).set({ controlSessionId: this.#controlSessionId, ...space });
      this.offer(buffer, spaceEvent.encodedLength);
    }
  }

  /**
   * Sends a descriptor, if that is possible now.
   *
   * @param encode writes the message with its header and returns its length.
   * @returns whether it was sent.
   */
  tryDescriptor(encode: (target: AtomicBuffer, controlSessionId: number) => number): boolean {
    return this.offer(buffer, encode(buffer, this.#controlSessionId));
  }

  #encodeResponse(
    correlationId: number | bigint,
    code: keyof typeof ControlResponseCode,
    relevantId: number | bigint,
    errorMessage = '',
  ): number {
    response.wrapAndApplyHeader(buffer, 0).set({
      controlSessionId: this.#controlSessionId,
      correlationId,
      relevantId,
      code: ControlResponseCode[code],
      version: PROTOCOL_VERSION,
      errorMessage: errorMessage.slice(0, MAX_ERROR_MESSAGE_LENGTH),
    });
    const length = response.encodedLength;
    if (this.#events.isOn.CMD_OUT_RESPONSE) {
      this.#events.logMessage('CMD_OUT_RESPONSE', buffer, 0, length);
    }
    return length;
  }
}
