// SPDX-License-Identifier: Apache-2.0
/** Encodes and sends all messages to the client of one control session. */
import { CLOSED, type ExclusivePublication, MAX_POSITION_EXCEEDED, NOT_CONNECTED } from '@aeron/client';
import { TERM_MIN_LENGTH } from '@aeron/codecs/internal';
import {
  ChallengeFlyweight,
  ControlResponseCode,
  ControlResponseFlyweight,
  FileChunkFlyweight,
  PingFlyweight,
  PositionReportFlyweight,
  RecordingSignal,
  RecordingSignalEventFlyweight,
  StorageSpaceEventFlyweight,
} from '@aeron/codecs/internal-archive';
import { AtomicBuffer } from '@aeron/core';
import { Queue, toError, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import type { ArchiveEvents } from '../../common/archive-events.ts';
import type { PositionReport } from '../../common/position-report.ts';
import { PROTOCOL_VERSION } from '../../common/protocol-version.ts';
import type { StorageSpace } from '../../common/storage-space.ts';

// Sends messages to one client, in order. `send` queues a message if back pressured. Code that produces many messages,
// such as a listing, uses `offer` and retries later. Once the connection is lost, messages are dropped.

/** The number of immediate attempts to offer a message. A failure may be brief, for example during a term rotation. */
const SEND_ATTEMPTS = 3;

export type DisconnectReason = 'not connected' | 'closed' | 'max position exceeded';

const DISCONNECT_REASONS: ReadonlyMap<number, DisconnectReason> = new Map([
  [NOT_CONNECTED, 'not connected'],
  [CLOSED, 'closed'],
  [MAX_POSITION_EXCEEDED, 'max position exceeded'],
]);

class ResponseChannel {
  readonly #publication: ExclusivePublication;
  readonly #unsentMessages = new Queue<Uint8Array>();
  #disconnectReason: DisconnectReason | undefined;

  constructor(publication: ExclusivePublication) {
    this.#publication = publication;
  }

  /** Why the client was disconnected, or undefined while it is connected. */
  get disconnectReason(): DisconnectReason | undefined {
    return this.#disconnectReason;
  }

  /** Whether messages are queued because the client is back-pressuring the response channel. */
  get isBlocked(): boolean {
    return this.#unsentMessages.length > 0;
  }

  /** Whether flow control allows more than 16 KiB (a quarter of the minimum term length) to be sent now. */
  get hasSpareCapacity(): boolean {
    return this.#publication.availableWindow > TERM_MIN_LENGTH / 4;
  }

  /** Sends the message now or, if back pressured, later. */
  send(message: AtomicBuffer, length: number): void {
    if (!this.offer(message, length)) {
      this.#unsentMessages.push(message.subarray(0, length).slice());
    }
  }

  /**
   * Sends the message if that is possible now.
   *
   * @returns false if back pressured.
   * @throws ArchiveError for a message that is too long for the channel.
   */
  offer(message: AtomicBuffer, length: number): boolean {
    const { maxMessageLength } = this.#publication;
    if (length > maxMessageLength) {
      const lengths = withFields`length=${length} max=${maxMessageLength}`;
      throw new ArchiveError(
        'GENERIC',
        withFields`response is too large: use a response channel with a larger term length: ${lengths}`,
      );
    }
    return !this.isBlocked && this.#tryOffer(message, length);
  }

  /** Sends queued messages until back pressured. @returns the number of messages sent. */
  flush(): number {
    let count = 0;
    const unsent = this.#unsentMessages;
    for (let next = unsent.at(0); next !== undefined && this.#tryOffer(next, next.length); next = unsent.at(0)) {
      unsent.shift();
      count++;
    }
    return count;
  }

  #tryOffer(message: AtomicBuffer | Uint8Array, length: number): boolean {
    for (let attempt = 0; attempt < SEND_ATTEMPTS && this.#disconnectReason === undefined; attempt++) {
      const result = this.#publication.offer(message, 0, length);
      if (result > 0) {
        return true;
      }
      this.#disconnectReason = DISCONNECT_REASONS.get(result);
    }
    return this.#disconnectReason !== undefined;
  }
}

/** Longer error messages are truncated, so that an error fits every response channel. */
const MAX_ERROR_MESSAGE_LENGTH = 2048;
/** Enough for the largest message: a descriptor with three strings of the maximum channel URI length. */
const BUFFER_LENGTH = 16 * 1024;

export interface RecordingSignalInfo {
  /** Correlation id of the request that started the recording, replication or deletion. */
  readonly correlationId: number | bigint;
  readonly recordingId: number;
  /** -1 if the signal concerns no subscription. */
  readonly subscriptionId: number;
  /** -1 if the signal has no position. */
  readonly position: number;
  readonly signal: keyof typeof RecordingSignal;
}

/** The encoding buffer, shared by all sessions. Each message is sent or copied before the next is encoded. */
const encodeBuffer = AtomicBuffer.allocate(BUFFER_LENGTH);
const response = new ControlResponseFlyweight();
const signalEvent = new RecordingSignalEventFlyweight();
const challengeMessage = new ChallengeFlyweight();
const spaceEvent = new StorageSpaceEventFlyweight();
const reportMessage = new PositionReportFlyweight();
const chunkMessage = new FileChunkFlyweight();
const pingMessage = new PingFlyweight();

export class ControlResponses extends ResponseChannel {
  readonly #controlSessionId: number;
  readonly #events: ArchiveEvents;

  constructor(controlSessionId: number, publication: ExclusivePublication, events: ArchiveEvents) {
    super(publication);
    this.#controlSessionId = controlSessionId;
    this.#events = events;
  }

  /** Sends a success response. @param relevantId the result; 0 if there is none. */
  ok(correlationId: number | bigint, relevantId: number | bigint = 0): void {
    this.send(encodeBuffer, this.#encodeResponse(correlationId, 'OK', relevantId));
  }

  /** Like `ok`, but never queues the response. @returns false if back pressured. */
  tryOk(correlationId: number | bigint, relevantId: number | bigint): boolean {
    return this.offer(encodeBuffer, this.#encodeResponse(correlationId, 'OK', relevantId));
  }

  /** Sends an error response. Errors without a specific code are GENERIC. */
  error(correlationId: number | bigint, thrown: unknown): void {
    const { message } = toError(thrown);
    const code = thrown instanceof ArchiveError ? thrown.errorCodeValue : 0;
    this.send(encodeBuffer, this.#encodeResponse(correlationId, 'ERROR', code, message));
  }

  /** Sends an error response if that is possible now, and never queues it. @returns whether the response was sent. */
  tryError(correlationId: number | bigint, relevantId: number, message: string): boolean {
    return this.offer(encodeBuffer, this.#encodeResponse(correlationId, 'ERROR', relevantId, message));
  }

  /**
   * Responds that there is no such recording, or that a listing is complete.
   *
   * @param recordingId the id that was not found, or the id at which the listing would continue.
   */
  recordingUnknown(correlationId: number | bigint, recordingId: number | bigint): void {
    this.send(encodeBuffer, this.#encodeResponse(correlationId, 'RECORDING_UNKNOWN', recordingId));
  }

  /** Responds that a listing of recording subscriptions is complete. */
  subscriptionUnknown(correlationId: number | bigint): void {
    this.send(encodeBuffer, this.#encodeResponse(correlationId, 'SUBSCRIPTION_UNKNOWN', 0));
  }

  signal({ signal, ...info }: RecordingSignalInfo): void {
    const values = { controlSessionId: this.#controlSessionId, ...info, signal: RecordingSignal[signal] };
    const length = signalEvent.wrapAndApplyHeader(encodeBuffer, 0).set(values).encodedLength;
    if (this.#events.isOn.RECORDING_SIGNAL) {
      this.#events.logMessage('RECORDING_SIGNAL', encodeBuffer, 0, length);
    }
    this.send(encodeBuffer, length);
  }

  positionReport(correlationId: number | bigint, report: PositionReport): void {
    reportMessage
      .wrapAndApplyHeader(encodeBuffer, 0)
      .set({ controlSessionId: this.#controlSessionId, correlationId, ...report });
    this.send(encodeBuffer, reportMessage.encodedLength);
  }

  /** Sends a chunk of a file. @param payload at most 8,000 bytes, to fit a message at the minimum term length. */
  fileChunk(correlationId: number | bigint, payload: Uint8Array): void {
    chunkMessage
      .wrapAndApplyHeader(encodeBuffer, 0)
      .set({ controlSessionId: this.#controlSessionId, correlationId, payload });
    this.send(encodeBuffer, chunkMessage.encodedLength);
  }

  /** Sends an authentication challenge. @returns false if back pressured. */
  tryChallenge(correlationId: number | bigint, encodedChallenge: Uint8Array): boolean {
    const fields = { controlSessionId: this.#controlSessionId, correlationId, version: PROTOCOL_VERSION };
    challengeMessage.wrapAndApplyHeader(encodeBuffer, 0).set({ ...fields, encodedChallenge });
    return this.offer(encodeBuffer, challengeMessage.encodedLength);
  }

  /**
   * Sends a heartbeat, unless the response channel is filling up. Otherwise pings alone could fill the channel, and
   * disconnect a client that rarely polls.
   */
  ping(): void {
    if (this.hasSpareCapacity) {
      pingMessage.wrapAndApplyHeader(encodeBuffer, 0).set({ controlSessionId: this.#controlSessionId });
      this.offer(encodeBuffer, pingMessage.encodedLength);
    }
  }

  /**
   * Tells the client about the disk space. This is an event and not an error response, because a Java cluster
   * terminates when it gets an error about space. Like a ping, the event is skipped while the response channel is
   * filling up.
   */
  storageSpace(space: StorageSpace): void {
    if (this.hasSpareCapacity) {
      spaceEvent.wrapAndApplyHeader(encodeBuffer, 0).set({ controlSessionId: this.#controlSessionId, ...space });
      this.offer(encodeBuffer, spaceEvent.encodedLength);
    }
  }

  /** Offers a descriptor. `encode` writes the whole message and returns its length. @returns false on back pressure. */
  tryDescriptor(encode: (target: AtomicBuffer, controlSessionId: number) => number): boolean {
    return this.offer(encodeBuffer, encode(encodeBuffer, this.#controlSessionId));
  }

  #encodeResponse(
    correlationId: number | bigint,
    code: keyof typeof ControlResponseCode,
    relevantId: number | bigint,
    errorMessage = '',
  ): number {
    response.wrapAndApplyHeader(encodeBuffer, 0).set({
      controlSessionId: this.#controlSessionId,
      correlationId,
      relevantId,
      code: ControlResponseCode[code],
      version: PROTOCOL_VERSION,
      errorMessage: errorMessage.slice(0, MAX_ERROR_MESSAGE_LENGTH),
    });
    const length = response.encodedLength;
    if (this.#events.isOn.CMD_OUT_RESPONSE) {
      this.#events.logMessage('CMD_OUT_RESPONSE', encodeBuffer, 0, length);
    }
    return length;
  }
}
