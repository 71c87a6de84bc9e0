// SPDX-License-Identifier: Apache-2.0
/**
 * Appends messages to the log when the scheduler admits them. It splits a large or costly batch into several entries,
 * so that the calls of other sessions can run in between.
 */
import {
  AtomicBuffer,
  batchCallCount,
  batchHeaderLength,
  callEnd,
  callKind,
  MAX_LIST_HEADER_LENGTH,
  NS_PER_MS,
  putBatchHeader,
} from '@aeron/core/internal';
import { ENTRY_OVERHEAD_LENGTH } from '../../protocol/session-header.ts';
import type { ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { AdmissionSession } from './admission-accounts.ts';
import type { FairAdmission } from './fair-admission.ts';
import type { WorkItem } from './fair-scheduler.ts';
import { appendToLog, type IngressMessage, type Payload } from './ingress-message.ts';

/** The run time that is assumed for a kind of call that the service has not run yet. */
const UNKNOWN_COST_NS = 50 * NS_PER_MS;
/** A batch is split so that the service's estimated run time per log entry stays below this limit. */
const MAX_ENTRY_RUN_TIME_NS = 25 * NS_PER_MS;

/** Consecutive calls that go into one entry of the log. */
interface BatchSlice extends WorkItem {
  /** The offset after the part's last call. */
  readonly end: number;
}

/** Returns the estimated run time of the call at this offset, in ns, or 0 if there is no estimate. */
export function estimateCallCostNs(
  { capabilities, callDurationsNs }: ServiceLink,
  bytes: Uint8Array,
  offset: number,
  end: number,
): number {
  const kind = capabilities.hasTypedCalls ? callKind(bytes, offset, end) : undefined;
  return kind === undefined ? 0 : (callDurationsNs.get(kind) ?? UNKNOWN_COST_NS);
}

export class BatchSplitter {
  readonly #dependencies: SessionDependencies;
  readonly #serviceLink: ServiceLink;
  readonly #fairness: FairAdmission;
  readonly #writer = new BatchWriter();

  constructor(dependencies: SessionDependencies, serviceLink: ServiceLink, fairness: FairAdmission) {
    this.#dependencies = dependencies;
    this.#serviceLink = serviceLink;
    this.#fairness = fairness;
  }

  /** Appends as much of the message as the session's time slice allows. @returns whether all of it is appended. */
  append(session: AdmissionSession, incoming: IngressMessage): boolean {
    while (!this.#fairness.scheduler.staysThrottled(session) && this.#appendPart(session, incoming)) {
      if (session.remainingCount === 0) {
        return true;
      }
    }
    return false;
  }

  /** Appends the message, or the next calls of a batch that is being split. @returns false if the message must wait. */
  #appendPart(session: AdmissionSession, incoming: IngressMessage): boolean {
    const { scheduler } = this.#fairness;
    const { clusterSessionId, buffer, offset, length } = incoming;
    const { bytes } = buffer;
    const end = offset + length;
    const isPartlyAppended = session.remainingCount > 0;
    const pendingCallCount =
      session.remainingCount || (this.#serviceLink.capabilities.hasTypedCalls ? batchCallCount(bytes, offset, end) : 0);
    const start =
      offset +
      (isPartlyAppended ? session.nextCallOffset : pendingCallCount > 0 ? batchHeaderLength(bytes, offset) : 0);
    const part =
      pendingCallCount > 1
        ? this.#nextPart(session, bytes, start, end, pendingCallCount)
        : {
            callCount: 1,
            estimatedNs: estimateCallCostNs(this.#serviceLink, bytes, start, end),
            length: end - start,
            end,
          };
    if (!scheduler.mayAdmit(session, part)) {
      return false;
    }
    const isUnsplitMessage = !isPartlyAppended && part.end >= end;
    const payload = isUnsplitMessage ? incoming : this.#writer.write(bytes.subarray(start, part.end), part.callCount);
    const position = appendToLog(this.#dependencies, clusterSessionId, payload);
    if (position === undefined) {
      return scheduler.throttle(session);
    }
    session.remainingCount = part.end < end ? pendingCallCount - part.callCount : 0;
    session.nextCallOffset = part.end - offset;
    session.caller.onAppended(part.length + ENTRY_OVERHEAD_LENGTH);
    this.#fairness.onAdmitted(session, part, 'log', position, true);
    return true;
  }

  /** Chooses the next log entry's calls. A malformed call extends to the batch's end, and the service rejects it. */
  #nextPart(
    session: AdmissionSession,
    bytes: Uint8Array,
    start: number,
    end: number,
    pendingCallCount: number,
  ): BatchSlice {
    const maxCount = Math.min(
      pendingCallCount,
      this.#fairness.scheduler.windowOf(session),
      MAX_ENTRY_RUN_TIME_NS / Math.max(session.callNs, 1),
    );
    let callCount = 0;
    let estimatedNs = 0;
    let position = start;
    do {
      const costNs = estimateCallCostNs(this.#serviceLink, bytes, position, end);
      if (callCount > 0 && estimatedNs + costNs > MAX_ENTRY_RUN_TIME_NS) {
        break;
      }
      estimatedNs += costNs;
      position = ++callCount === pendingCallCount ? end : callEnd(bytes, position, end);
    } while (callCount + 1 <= maxCount && position < end);
    return { callCount, estimatedNs, length: position - start, end: position };
  }
}

/** Builds a smaller batch from consecutive calls of a larger batch. */
export class BatchWriter {
  #buffer = AtomicBuffer.allocate(1024);

  /** The result is valid until the next `write`. */
  write(calls: Uint8Array, callCount: number): Payload {
    if (MAX_LIST_HEADER_LENGTH + calls.length > this.#buffer.capacity) {
      this.#buffer = AtomicBuffer.allocate(MAX_LIST_HEADER_LENGTH + calls.length);
    }
    const headerLength = putBatchHeader(this.#buffer.bytes, callCount);
    this.#buffer.bytes.set(calls, headerLength);
    return { buffer: this.#buffer, offset: 0, length: headerLength + calls.length };
  }
}
