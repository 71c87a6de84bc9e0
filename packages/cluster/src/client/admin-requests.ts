// SPDX-License-Identifier: Apache-2.0
/** Requests for the leader's consensus module, not a service: take a snapshot, and list or change the members. */
import { AeronError, type Clock, type Duration, NS_PER_MS, toMilliseconds, withFields } from '@aeron/core/internal';
import type { MemberReport, MemberRequest } from '../protocol/member-request.ts';
import type { AeronCluster } from './aeron-cluster.ts';
import type { ClusterAdminResponse } from './egress-stream.ts';

/**
 * The default timeout of a membership request. It is long, because a change takes one or two elections, and may have to
 * wait for another change.
 */
const MEMBERSHIP_TIMEOUT_MS = 30_000;
const RETRY_INTERVAL_NS = 100_000_000;

interface WaitOptions {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: Duration | undefined;
}

interface AdminDependencies {
  readonly clock: Pick<Clock, 'nanoTime'>;
  readonly session: () => AeronCluster | undefined;
  readonly nextCorrelationId: () => number;
  /** Calls `probe` until it returns a value. `describeWait` describes the wait in the timeout error message. */
  readonly until: <T>(describeWait: () => string, probe: () => T | undefined, options: WaitOptions) => Promise<T>;
}

export class AdminRequests {
  readonly #dependencies: AdminDependencies;
  /** The last response to each pending request, by correlation id. */
  readonly #responses = new Map<number | bigint, ClusterAdminResponse | undefined>();
  /** The error with which a pending request must fail, by correlation id. */
  readonly #failures = new Map<number | bigint, Error>();

  constructor(dependencies: AdminDependencies) {
    this.#dependencies = dependencies;
  }

  get size(): number {
    return this.#responses.size;
  }

  onResponse(response: ClusterAdminResponse): void {
    if (this.#responses.has(response.correlationId)) {
      this.#responses.set(response.correlationId, response);
    }
  }

  failAll(error: Error): void {
    for (const correlationId of this.#responses.keys()) {
      this.#failures.set(correlationId, error);
    }
  }

  async snapshot(options: WaitOptions): Promise<void> {
    let isSent = false;
    const step = (correlationId: number, response: ClusterAdminResponse | undefined) => {
      isSent = isSent || this.#dependencies.session()?.sendAdminRequestToTakeASnapshot(correlationId) === true;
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
  async remove(target: string, { signal, timeoutMs = MEMBERSHIP_TIMEOUT_MS }: WaitOptions): Promise<void> {
    const { clock } = this.#dependencies;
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
    { signal, timeoutMs = MEMBERSHIP_TIMEOUT_MS }: WaitOptions,
  ): Promise<MemberReport> {
    const { clock, session } = this.#dependencies;
    let retryAtNs = Number.NEGATIVE_INFINITY;
    let isSent = false;
    let reason = 'no response from a leader; a leader that runs Java Aeron does not support this request';
    const step = (correlationId: number, response: ClusterAdminResponse | undefined) => {
      if (response !== undefined && (response.code !== 'OK' || response.payload.length > 0)) {
        return response;
      }
      reason = response?.message ?? reason;
      if (clock.nanoTime() >= retryAtNs && session()?.sendMemberRequest(request, correlationId)) {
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
    options: WaitOptions,
  ): Promise<ClusterAdminResponse> {
    const { nextCorrelationId, until } = this.#dependencies;
    await until(
      () => 'an open client',
      () => true,
      options,
    );
    const correlationId = nextCorrelationId();
    this.#responses.set(correlationId, undefined);
    try {
      const probe = (): ClusterAdminResponse | undefined => {
        const failure = this.#failures.get(correlationId);
        if (failure !== undefined) {
          throw failure;
        }
        return step(correlationId, this.#responses.get(correlationId));
      };
      return await until(describeWait, probe, options);
    } finally {
      this.#failures.delete(correlationId);
      this.#responses.delete(correlationId);
    }
  }
}
