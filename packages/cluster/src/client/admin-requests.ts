// SPDX-License-Identifier: Apache-2.0
/** Requests for the leader's consensus module, not a service: take a snapshot, and list or change the members. */
import { AeronError, type Clock, NS_PER_MS, toMilliseconds, withFields } from '@aeron/core/internal';
import type { MemberReport, MemberRequest } from '../protocol/member-request.ts';
import type { ClusterWaitOptions } from './cluster-client-options.ts';
import type { ClusterLink } from './cluster-link.ts';
import type { ClusterAdminResponse } from './egress-stream.ts';

/**
 * The default timeout of a membership request. It is long, because a change takes one or two elections, and may have to
 * wait for another change.
 */
const MEMBERSHIP_TIMEOUT_MS = 30_000;
const RETRY_INTERVAL_NS = 100_000_000;

/** Calls `probe` until it returns a value. `describeWait` describes the wait in the timeout error message. */
type PollUntil = <T>(describeWait: () => string, probe: () => T | undefined, options: ClusterWaitOptions) => Promise<T>;

export class AdminRequests {
  readonly #clock: Clock;
  readonly #link: ClusterLink;
  readonly #until: PollUntil;
  /** The pending requests by correlation id, each with its last response and the error with which it must fail. */
  readonly #pending = new Map<number | bigint, { response?: ClusterAdminResponse; failure?: Error }>();

  constructor(clock: Clock, link: ClusterLink, until: PollUntil) {
    this.#clock = clock;
    this.#link = link;
    this.#until = until;
  }

  get size(): number {
    return this.#pending.size;
  }

  onResponse(response: ClusterAdminResponse): void {
    const request = this.#pending.get(response.correlationId);
    if (request !== undefined) {
      request.response = response;
    }
  }

  failAll(error: Error): void {
    for (const request of this.#pending.values()) {
      request.failure = error;
    }
  }

  async snapshot(options: ClusterWaitOptions): Promise<void> {
    let isSent = false;
    const step = (correlationId: number, response: ClusterAdminResponse | undefined) => {
      isSent = isSent || this.#link.session?.sendAdminRequestToTakeASnapshot(correlationId) === true;
      return response;
    };
    const { code, message } = await this.#sendAndAwaitResponse(
      () => 'the response to the snapshot request',
      step,
      options,
    );
    if (code !== 'OK') {
      throw new AeronError('CLUSTER', `the cluster rejected the snapshot request: ${code} ${message}`);
    }
  }

  /** Removes a member. It resolves `target` to a member id first, so that the removal is safe to retry. */
  async remove(target: string, { signal, timeoutMs = MEMBERSHIP_TIMEOUT_MS }: ClusterWaitOptions): Promise<void> {
    const clock = this.#clock;
    const startNs = clock.nanoTime();
    const { memberId } = await this.members({ action: 'find', target, address: '' }, { signal, timeoutMs });
    const remainingMs = Math.max(
      0,
      Math.round(toMilliseconds('timeoutMs', timeoutMs) - (clock.nanoTime() - startNs) / NS_PER_MS),
    );
    await this.members({ action: 'remove', target: String(memberId), address: '' }, { signal, timeoutMs: remainingMs });
  }

  /** Sends a membership request, and retries it, even across leader changes, until it succeeds or is rejected. */
  async members(
    request: MemberRequest,
    { signal, timeoutMs = MEMBERSHIP_TIMEOUT_MS }: ClusterWaitOptions,
  ): Promise<MemberReport> {
    const clock = this.#clock;
    let retryAtNs = Number.NEGATIVE_INFINITY;
    let isSent = false;
    let reason = 'no response from a leader; a leader that runs Java Aeron does not support this request';
    const step = (correlationId: number, response: ClusterAdminResponse | undefined) => {
      if (response !== undefined && (response.code !== 'OK' || response.payload.length > 0)) {
        return response;
      }
      reason = response?.message ?? reason;
      if (clock.nanoTime() >= retryAtNs && this.#link.session?.sendMemberRequest(request, correlationId)) {
        isSent = true;
        retryAtNs = clock.nanoTime() + RETRY_INTERVAL_NS;
      }
      return undefined;
    };
    const { action, target } = request;
    const details = withFields`action=${action === 'find' ? 'remove' : action}${target && withFields` member=${target}`}`;
    const describeOutcome = (): string =>
      isSent && action !== 'find' ? 'the change may still take effect' : 'the membership is unchanged';
    const describeWait = (): string =>
      `the membership response (${reason}${action === 'list' ? '' : `; ${describeOutcome()}`}): ${details}`;
    const { code, message, payload } = await this.#sendAndAwaitResponse(describeWait, step, { signal, timeoutMs });
    if (code !== 'OK') {
      const advice =
        code === 'ERROR'
          ? ''
          : ". Use a member's key, cluster-tool, or an authorisation service that allows membership changes";
      throw new AeronError(
        'CLUSTER',
        withFields`the cluster rejected the membership change: ${details}: ${message}${advice}`,
      );
    }
    return JSON.parse(Buffer.from(payload).toString());
  }

  async #sendAndAwaitResponse(
    describeWait: () => string,
    step: (correlationId: number, response: ClusterAdminResponse | undefined) => ClusterAdminResponse | undefined,
    options: ClusterWaitOptions,
  ): Promise<ClusterAdminResponse> {
    await this.#until(
      () => 'an open client',
      () => true,
      options,
    );
    const correlationId = this.#link.aeron.nextCorrelationId();
    const request = this.#pending.getOrInsert(correlationId, {});
    try {
      const probe = (): ClusterAdminResponse | undefined => {
        if (request.failure !== undefined) {
          throw request.failure;
        }
        return step(correlationId, request.response);
      };
      return await this.#until(describeWait, probe, options);
    } finally {
      this.#pending.delete(correlationId);
    }
  }
}
