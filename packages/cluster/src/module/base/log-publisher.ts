// SPDX-License-Identifier: Apache-2.0
/**
 * Appends entries to the leader's log. Each method returns the entry's end position. It returns undefined on back
 * pressure, and the caller retries later.
 *
 * @source aeron-cluster/LogPublisher
 */

import { ADMIN_ACTION, BufferClaim, type ExclusivePublication, MAX_POSITION_EXCEEDED } from '@aeron/client';
import type { MessageBatchScanner } from '@aeron/client/internal';
import {
  ClusterAction,
  ClusterActionRequestFlyweight,
  ClusterTimeUnit,
  NewLeadershipTermEventFlyweight,
  SessionMessageHeaderFlyweight,
} from '@aeron/codecs/internal-cluster';
import { AeronError, AtomicBuffer } from '@aeron/core';
import type { ClusterActionName } from '../../consensus/inputs.ts';
import { type ClusterMessageFields, MessageWriter } from '../../protocol/message-writer.ts';
import { SessionBatch } from '../../protocol/session-batch.ts';
import { SESSION_HEADER_LENGTH, TIMER_BATCH_MARK } from '../../protocol/session-header.ts';

const MAX_OFFER_ATTEMPTS = 3;

export interface NewTermEntry {
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly leaderMemberId: number;
  readonly timestamp: number;
  readonly appVersion: number;
  readonly timeUnit: keyof typeof ClusterTimeUnit;
}

export class LogPublisher {
  /** The log publication. It is undefined while the member is not the leader. */
  publication: ExclusivePublication | undefined;
  /** The end position of the last entry that was appended. */
  endPosition = 0;
  /** The number of entries that were appended since this member started. */
  entryCount = 0;
  /** The number of appended entries that are not session messages, such as timer events and session events. */
  eventCount = 0;
  /** While true, messages and session events are back pressured, so that timer events can be appended first. */
  isPausedForTimers = false;
  /** Once true, only actions and markers are appended, because the member stops after its next snapshot. */
  isEnding = false;
  readonly #batch = new SessionBatch();
  readonly #claim = new BufferClaim();
  readonly #writer = new MessageWriter();
  readonly #header = new SessionMessageHeaderFlyweight();
  readonly #headerBuffer = AtomicBuffer.allocate(SESSION_HEADER_LENGTH);

  get #isPaused(): boolean {
    return this.isPausedForTimers || this.isEnding;
  }

  /** Appends a message from a client or a service. The payload is copied. */
  appendMessage(
    ids: { readonly leadershipTermId: number; readonly clusterSessionId: number | bigint; readonly timestamp: number },
    payload: AtomicBuffer,
    offset: number,
    length: number,
  ): number | undefined {
    const { publication } = this;
    if (publication === undefined || this.#isPaused) {
      return undefined;
    }
    const header = this.#header.wrapAndApplyHeader(this.#headerBuffer, 0);
    header.leadershipTermId = ids.leadershipTermId;
    header.clusterSessionId = ids.clusterSessionId;
    header.timestamp = ids.timestamp;
    let result = ADMIN_ACTION;
    for (let attempt = 0; result === ADMIN_ACTION && attempt < MAX_OFFER_ATTEMPTS; attempt++) {
      result = publication.offer(this.#headerBuffer, 0, SESSION_HEADER_LENGTH, payload, offset, length);
    }
    return this.#onResult(result);
  }

  /** Appends messages, reusing the session header of the last `appendMessage`. @returns the number appended. */
  appendBatch(buffer: AtomicBuffer, { offsets, lengths }: MessageBatchScanner, count: number): number {
    const { publication } = this;
    if (publication === undefined) {
      return 0;
    }
    this.#batch.clear();
    for (let i = 0; i < count; i++) {
      const offset = (offsets[i] as number) + SESSION_HEADER_LENGTH;
      this.#batch.add(this.#headerBuffer, buffer, offset, (lengths[i] as number) - SESSION_HEADER_LENGTH);
    }
    const appendedCount = this.#batch.offerTo(publication);
    if (appendedCount > 0) {
      this.endPosition = publication.endPosition;
      this.entryCount += appendedCount;
    }
    return appendedCount;
  }

  appendSessionOpen(fields: ClusterMessageFields<'SessionOpenEvent'>): number | undefined {
    return this.#isPaused ? undefined : this.#offer(this.#writer.encode('SessionOpenEvent', fields));
  }

  appendSessionClose(fields: ClusterMessageFields<'SessionCloseEvent'>): number | undefined {
    return this.#isPaused ? undefined : this.#offer(this.#writer.encode('SessionCloseEvent', fields));
  }

  appendMinReaderMarker(fields: ClusterMessageFields<'MinReaderMarker'>): number | undefined {
    return this.#offer(this.#writer.encode('MinReaderMarker', fields));
  }

  /** Appends an entry of an extension. */
  appendBytes(bytes: Uint8Array): number | undefined {
    return this.#offer(bytes.length, bytes);
  }

  appendTimer(fields: ClusterMessageFields<'TimerEvent'>, continuesBatch = false): number | undefined {
    const length = this.#writer.encode('TimerEvent', fields);
    this.#writer.buffer.putInt32(length, TIMER_BATCH_MARK);
    return this.isEnding ? undefined : this.#offer(length + (continuesBatch ? Int32Array.BYTES_PER_ELEMENT : 0));
  }

  appendAction(fields: {
    readonly leadershipTermId: number;
    readonly termBaseLogPosition: number;
    readonly timestamp: number;
    readonly action: ClusterActionName;
    readonly flags: number;
  }): number | undefined {
    const logPosition = this.#tryClaim(ClusterActionRequestFlyweight.computeLength());
    if (logPosition !== undefined) {
      const message = new ClusterActionRequestFlyweight().wrapAndApplyHeader(
        this.#claim.uncheckedBuffer,
        this.#claim.uncheckedOffset,
      );
      message.set({ ...fields, logPosition, action: ClusterAction[fields.action] });
      this.#claim.commit();
    }
    return logPosition;
  }

  appendNewTerm(fields: NewTermEntry): number | undefined {
    const logPosition = this.#tryClaim(NewLeadershipTermEventFlyweight.computeLength());
    if (logPosition !== undefined && this.publication !== undefined) {
      const message = new NewLeadershipTermEventFlyweight().wrapAndApplyHeader(
        this.#claim.uncheckedBuffer,
        this.#claim.uncheckedOffset,
      );
      const logSessionId = this.publication.sessionId;
      message.set({ ...fields, logPosition, logSessionId, timeUnit: ClusterTimeUnit[fields.timeUnit] });
      this.#claim.commit();
    }
    return logPosition;
  }

  /** Claims space for an entry. @returns the entry's end position, which some entry types store as a field. */
  #tryClaim(length: number): number | undefined {
    let result = ADMIN_ACTION;
    for (let attempt = 0; result === ADMIN_ACTION && attempt < MAX_OFFER_ATTEMPTS; attempt++) {
      result = this.publication?.tryClaim(length, this.#claim) ?? 0;
    }
    this.eventCount += Number(result > 0);
    return this.#onResult(result);
  }

  #offer(length: number, bytes: AtomicBuffer | Uint8Array = this.#writer.buffer): number | undefined {
    let result = ADMIN_ACTION;
    for (let attempt = 0; result === ADMIN_ACTION && attempt < MAX_OFFER_ATTEMPTS; attempt++) {
      result = this.publication?.offer(bytes, 0, length) ?? 0;
    }
    this.eventCount += Number(result > 0);
    return this.#onResult(result);
  }

  /** Records the result of an append. A closed publication counts as back pressure; `LogMonitor` detects it. */
  #onResult(result: number): number | undefined {
    if (result === MAX_POSITION_EXCEEDED) {
      throwMaxPositionExceeded();
    }
    if (result <= 0) {
      return undefined;
    }
    this.endPosition = result;
    this.entryCount++;
    return result;
  }
}

/** @cold */
function throwMaxPositionExceeded(): never {
  throw new AeronError(
    'MAX_POSITION_EXCEEDED',
    'the log reached its maximum position. To start a new log from the newest snapshot (this discards all later entries), ' +
      'stop all members, and run on each member that has the snapshot: cluster-tool CLUSTER_DIR seed-recording-log-from-snapshot',
  );
}
