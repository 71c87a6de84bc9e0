// SPDX-License-Identifier: Apache-2.0
/**
 * Admits messages while the disks are full. The service then validates each message, and decides which calls may still
 * enter the log. An accepted batch is validated again call by call. Otherwise one acceptable call could bring the whole
 * batch into the log.
 */

import { batchCallCount, batchHeaderLength, callEnd } from '@aeron/core/internal';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { Session } from './admission-accounts.ts';
import type { Fairness } from './admission-fairness.ts';
import type { Validation } from './admission-validation.ts';
import { type Arrival, appendToLog } from './arrival.ts';
import { BatchWriter } from './batch-splitter.ts';

export class FullDiskAdmission {
  readonly #dependencies: SessionDependencies;
  readonly #fairness: Fairness;
  readonly #validation: Validation;
  readonly #writer = new BatchWriter();

  constructor(dependencies: SessionDependencies, fairness: Fairness, validation: Validation) {
    this.#dependencies = dependencies;
    this.#fairness = fairness;
    this.#validation = validation;
  }

  /**
   * Validates a message, and appends its accepted calls.
   *
   * @param isDiskFull whether the disks are full now. A message whose admission began at a full disk is finished by
   * this class, even if there is room again.
   * @returns true when each call of the message is appended or rejected. Until then the message must be delivered
   * again.
   */
  offer(session: Session, arrival: Arrival, isDiskFull: boolean): boolean {
    const { bytes } = arrival.buffer;
    const end = arrival.offset + arrival.length;
    while (session.validation !== 'pending') {
      const { restCount } = session;
      const start = arrival.offset + session.restOffset;
      const partEnd = restCount > 1 ? callEnd(bytes, start, end) : end;
      const part = restCount === 0 ? arrival : { ...arrival, ...this.#writer.write(bytes.subarray(start, partEnd), 1) };
      if (session.validation === 'none') {
        this.#validation.begin(session, part, isDiskFull);
        return false;
      }
      const count = restCount === 0 ? batchCallCount(bytes, arrival.offset, end) : 1;
      const isAccepted = session.validation === 'accepted';
      if (isAccepted && count > 1) {
        session.restCount = count;
        session.restOffset = batchHeaderLength(bytes, arrival.offset);
      } else if (isAccepted && !this.#appendCall(session, part)) {
        return false;
      } else {
        session.restCount = partEnd < end ? restCount - 1 : 0;
        session.restOffset = partEnd - arrival.offset;
      }
      session.validation = 'none';
      if (session.restCount === 0) {
        return true;
      }
    }
    return false;
  }

  /** Appends a message that has one call. @returns false if it has to wait. */
  #appendCall(session: Session, arrival: Arrival): boolean {
    const { turns } = this.#fairness;
    const load = { callCount: 1, pricedNs: 0, length: arrival.length };
    const position = turns.mayAdmit(session, load)
      ? appendToLog(this.#dependencies, arrival.clusterSessionId, arrival)
      : undefined;
    if (position === undefined) {
      return turns.hold(session);
    }
    this.#fairness.onAdmitted(session, load, 'log', position, true);
    return true;
  }
}
