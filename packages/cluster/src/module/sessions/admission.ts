// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when a message goes from the ingress to the services. A message that may not pass yet stays in the stream of
 * its client, which causes back pressure. See docs/internals/consensus.md#admission and
 * docs/internals/typed-services.md#validation.
 *
 *     ingress ─▶ validation, if needed ─▶ the fair scheduler ─▶ the log, or the read barrier ─▶ services
 *                                                 ▲──────────────────── cost reports ──────────────┘
 *
 * This file only chooses the route of a message. `FairAdmission`, `MessageValidator`, `FullDiskAdmission` and
 * `BatchSplitter` do the work.
 */

import type { Header } from '@aeron/client';
import type { ServiceCostsFields } from '@aeron/codecs/internal-cluster';
import type { Job } from '@aeron/core/internal';
import { newSessionBatchReader } from '../../protocol/session-batch.ts';
import { SESSION_HEADER_LENGTH } from '../../protocol/session-header.ts';
import type { CostListener, ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import { FullDiskAdmission } from './admission-full-disk.ts';
import { MessageValidator } from './admission-validation.ts';
import { BatchSplitter, estimateCallCostNs } from './batch-splitter.ts';
import { FairAdmission } from './fair-admission.ts';
import { appendToLog, type IngressMessage } from './ingress-message.ts';
import type { DiversionListener, Queries } from './queries.ts';

export class Admission implements CostListener, DiversionListener {
  /** Whether a log entry has recorded that disk space is low. The service then validates each message. */
  isDiskFull = false;
  readonly #dependencies: SessionDependencies;
  readonly #serviceLink: ServiceLink;
  readonly #queries: Queries;
  readonly #ingressJob: Job;
  readonly #fairness: FairAdmission;
  readonly #validation: MessageValidator;
  readonly #fullDiskAdmission: FullDiskAdmission;
  readonly #splitter: BatchSplitter;
  readonly #batchReader = newSessionBatchReader();

  /** @param ingressJob the job to wake when a throttled message may be admitted. */
  constructor(dependencies: SessionDependencies, serviceLink: ServiceLink, queries: Queries, ingressJob: Job) {
    this.#dependencies = dependencies;
    this.#serviceLink = serviceLink;
    this.#queries = queries;
    this.#ingressJob = ingressJob;
    this.#fairness = new FairAdmission(dependencies, serviceLink);
    this.#validation = new MessageValidator(dependencies, serviceLink, queries, this.#fairness);
    this.#fullDiskAdmission = new FullDiskAdmission(dependencies, this.#fairness, this.#validation);
    this.#splitter = new BatchSplitter(dependencies, serviceLink, this.#fairness);
  }

  /** Whether the service can validate each call before it enters the log. */
  validatesCalls(): boolean {
    return this.#serviceLink.capabilities.hasTypedCalls && this.#validation.isPossible;
  }

  get hasTypedCalls(): boolean {
    return this.#serviceLink.capabilities.hasTypedCalls;
  }

  /** Must be called when the leadership term has ended. */
  reset(): void {
    this.#fairness.reset();
  }

  /** Must be called before each pass over the ingress. */
  beginPass(nowNs: number): void {
    this.#fairness.scheduler.beginPass(nowNs);
  }

  /** Must be called after each pass over the ingress. */
  endPass(fragmentCount: number): void {
    this.#fairness.endPass(fragmentCount);
  }

  /** Offers a client's message for the log, on an appending leader. @returns false if it must be redelivered. */
  offerMessage(incoming: IngressMessage): boolean {
    const session = this.#fairness.sessionOf(incoming);
    if (session === undefined) {
      return appendToLog(this.#dependencies, incoming.clusterSessionId, incoming) !== undefined;
    }
    if (session.validation === 'none' && session.remainingCount === 0) {
      session.wasDiskFullAtStart = this.isDiskFull;
    }
    if (session.wasDiskFullAtStart) {
      return this.#fullDiskAdmission.offer(session, incoming, this.isDiskFull);
    }
    if (session.validation === 'rejected') {
      session.validation = 'none';
      return true;
    }
    if (this.#validation.mayAppend(session, incoming, this.isDiskFull) && this.#splitter.append(session, incoming)) {
      session.validation = 'none';
      return true;
    }
    this.#fairness.countAsThrottled(session);
    return false;
  }

  /**
   * Like `offerMessage`, but also appends the small messages of the same session that directly follow the message. They
   * share its admission checks and its time slice. Messages that need a separate cost estimate or validation are not
   * batched.
   */
  offerBatch(incoming: IngressMessage, header: Header): boolean {
    const { publisher } = this.#dependencies;
    const { entryCount } = publisher;
    if (!this.offerMessage(incoming)) {
      return false;
    }
    if (this.#serviceLink.capabilities.hasTypedCalls || this.isDiskFull || publisher.entryCount === entryCount) {
      return true;
    }
    const session = this.#fairness.findSession(incoming.clusterSessionId);
    // Don't batch for a penalised caller. Don't batch without an admission account either (Java services), because no
    // in-flight window would limit the batch.
    if (session === undefined || session.caller.penaltyBytes > 0) {
      return true;
    }
    const maxCount = this.#fairness.scheduler.maxBatchSize(session);
    const batchableCount = this.#batchReader.scan(header, SESSION_HEADER_LENGTH + incoming.length, maxCount);
    const startPosition = publisher.endPosition;
    const callCount = batchableCount > 0 ? publisher.appendBatch(header.buffer, this.#batchReader, batchableCount) : 0;
    this.#batchReader.consume(header, callCount);
    if (callCount > 0) {
      const load = { callCount, estimatedNs: 0, length: publisher.endPosition - startPosition, isBatch: true };
      this.#fairness.onAdmitted(session, load, 'log', publisher.endPosition, true);
    }
    return true;
  }

  /** Like `offerMessage`, for a query that bypasses the log. */
  offerQuery(incoming: IngressMessage): boolean {
    return this.#offerQuery(incoming, true, () => this.#queries.add(incoming, 'query'));
  }

  /** Like `offerQuery`, for a read-only session on a standby. @param send returns false on back pressure. */
  offerReaderQuery(incoming: IngressMessage, send: (queryId: number) => boolean): boolean {
    return this.#offerQuery(incoming, false, () => {
      const queryId = this.#queries.takeId();
      return send(queryId) ? queryId : undefined;
    });
  }

  onCosts(costs: ServiceCostsFields): void {
    if (this.#fairness.onCosts(costs)) {
      this.#ingressJob.wake();
    }
  }

  onValidated(clusterSessionId: number, queryId: number, isAccepted: boolean): void {
    if (this.#validation.onResult(clusterSessionId, queryId, isAccepted)) {
      this.#ingressJob.wake();
    }
  }

  /** Counts a query as done, because no service will respond to it. */
  onDiverted(queryId: number): void {
    this.#fairness.scheduler.onDone(-1, queryId);
  }

  /**
   * One message at a time is sampled to measure the delay from admission to the services. This records the delay once
   * that message has arrived. Call it when the commit position may have moved, and after releasing queries.
   */
  checkDelay(nowNs: number): void {
    this.#fairness.checkDelay(nowNs, this.#queries.lastReleasedQueryId);
  }

  review(nowNs: number, isOpen: (clusterSessionId: number) => boolean): void {
    this.#fairness.review(nowNs, isOpen);
  }

  /** @param send returns the id of the query, or undefined on back pressure. */
  #offerQuery(incoming: IngressMessage, usesReadBarrier: boolean, send: () => number | undefined): boolean {
    const { buffer, offset, length } = incoming;
    const session = this.#fairness.sessionOf(incoming);
    if (session === undefined) {
      return send() !== undefined;
    }
    // Discard the state of any earlier attempt to append this query to the log as an ordinary message.
    session.validation = 'none';
    session.remainingCount = 0;
    const { scheduler } = this.#fairness;
    const load = {
      callCount: 1,
      estimatedNs: estimateCallCostNs(this.#serviceLink, buffer.bytes, offset, offset + length),
      length,
    };
    const queryId = scheduler.mayAdmit(session, load) ? send() : undefined;
    if (queryId === undefined) {
      this.#fairness.countAsThrottled(session);
      return scheduler.throttle(session);
    }
    this.#fairness.onAdmitted(session, load, 'queries', queryId, usesReadBarrier);
    return true;
  }
}
