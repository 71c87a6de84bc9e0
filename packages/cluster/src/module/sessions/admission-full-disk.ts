// SPDX-License-Identifier: Apache-2.0
/**
 * Admits messages while the disks are full. The service then validates each message, and decides which calls may still
 * enter the log. An accepted batch is validated again call by call. Otherwise one acceptable call could bring the whole
 * batch into the log.
 */

import { batchCallCount, batchHeaderLength, callEnd } from '@aeron/core/internal';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { AdmissionSession } from './admission-accounts.ts';
import type { MessageValidator } from './admission-validation.ts';
import { BatchWriter } from './batch-splitter.ts';
import type { FairAdmission } from './fair-admission.ts';
import { appendToLog, type IngressMessage } from './ingress-message.ts';

export class FullDiskAdmission {
  readonly #dependencies: SessionDependencies;
  readonly #fairness: FairAdmission;
  readonly #validation: MessageValidator;
  readonly #writer = new BatchWriter();

  constructor(dependencies: SessionDependencies, fairness: FairAdmission, validation: MessageValidator) {
    this.#dependencies = dependencies;
    this.#fairness = fairness;
    this.#validation = validation;
  }

  /**
   * Validates a message, and appends its accepted calls.
   *
   * @param isDiskFull whether the disks are full now. It can be false, because this class finishes each message whose
   *   admission started while the disks were full.
   * @returns true when each call of the message is appended or rejected. Until then the message must be delivered
   *   again.
   */
  offer(session: AdmissionSession, incoming: IngressMessage, isDiskFull: boolean): boolean {
    const { bytes } = incoming.buffer;
    const end = incoming.offset + incoming.length;
    while (session.validation !== 'pending') {
      const { remainingCount } = session;
      const start = incoming.offset + session.nextCallOffset;
      const callEndOffset = remainingCount > 1 ? callEnd(bytes, start, end) : end;
      const part =
        remainingCount === 0
          ? incoming
          : { ...incoming, ...this.#writer.write(bytes.subarray(start, callEndOffset), 1) };
      if (session.validation === 'none') {
        this.#validation.begin(session, part, isDiskFull);
        return false;
      }
      const callCount = remainingCount === 0 ? batchCallCount(bytes, incoming.offset, end) : 1;
      const isAccepted = session.validation === 'accepted';
      if (isAccepted && callCount > 1) {
        session.remainingCount = callCount;
        session.nextCallOffset = batchHeaderLength(bytes, incoming.offset);
      } else if (isAccepted && !this.#appendCall(session, part)) {
        return false;
      } else {
        session.remainingCount = callEndOffset < end ? remainingCount - 1 : 0;
        session.nextCallOffset = callEndOffset - incoming.offset;
      }
      session.validation = 'none';
      if (session.remainingCount === 0) {
        return true;
      }
    }
    return false;
  }

  /** Appends a message that contains a single call. @returns false if the message must wait. */
  #appendCall(session: AdmissionSession, incoming: IngressMessage): boolean {
    const { scheduler } = this.#fairness;
    const load = { callCount: 1, estimatedNs: 0, length: incoming.length };
    const position = scheduler.mayAdmit(session, load)
      ? appendToLog(this.#dependencies, incoming.clusterSessionId, incoming)
      : undefined;
    if (position === undefined) {
      return scheduler.throttle(session);
    }
    this.#fairness.onAdmitted(session, load, 'log', position, true);
    return true;
  }
}
