// SPDX-License-Identifier: Apache-2.0
/**
 * The workers of a shared consumer, and their leases. A worker's connection, its credit and its leases can each end
 * independently. See docs/internals/typed-services.md#workers.
 */
import type { Credit, InstanceOrigin } from '@aeron/service-protocol/internal';
import { Multimap } from '../../machine/multimap.ts';

/** The heap bytes for one worker, one lease, one message in a lease, and one extension of a message's lease. */
const WORKER_HEAP_BYTES = 768;
const LEASE_HEAP_BYTES = 192;
const LEASED_MESSAGE_HEAP_BYTES = 16;
const EXTENSION_HEAP_BYTES = 64;
const NO_CREDIT: Credit = { concurrency: 0, prefetchCount: 0, keyBatchLength: 1, maxBytes: 0, leaseMs: 0, clockMs: 0 };

export interface Instance extends InstanceOrigin {
  readonly id: number;
  readonly caller: string;
  /** Null when the session is closed. The worker may still run, so it keeps its leases. */
  sessionId: number | null;
  credit: Credit;
  /** The time of the worker's last `take` request. If null, it gets no messages until it sends another. */
  takenMs: number | null;
  /** None of the worker's leases expires before this time. */
  untilMs: number;
  isStopping: boolean;
  /** Whether the worker's next lease prefers new messages to retries. The preference alternates. */
  prefersNew: boolean;
  /** The lease that the worker has not acknowledged yet. Until it does, it gets no other lease. */
  unreceived: Lease | undefined;
  readonly leases: Set<Lease>;
  inFlightCount: number;
  /** Counts in-flight retries and suspected poison messages. `possiblePoisonCount` counts only the latter. */
  retryCount: number;
  possiblePoisonCount: number;
}

export interface Lease {
  readonly number: number;
  readonly instance: Instance;
  /** The start of the lease, on the worker's clock. */
  readonly startMs: number;
  readonly untilMs: number;
  /** The ids of the lease's messages. The list may still include messages that were released from the lease. */
  ids: number[];
  inFlightCount: number;
  /** For each message whose lease was extended, the new end time, by message id. */
  extensions: Map<number, number> | undefined;
}

export type StoredInstance = ReturnType<Workers['stored']>[number];

export class Workers {
  readonly instances = new Map<number, Instance>();
  readonly leases = new Map<number, Lease>();
  /** The workers that can get a lease now, ordered from the longest wait to the shortest. */
  readonly available = new Set<Instance>();
  inFlightCount = 0;
  extensionCount = 0;
  readonly bySession = new Multimap<number, Instance>();
  /** Called when a session has gained or lost an instance. */
  onSessionChange: ((sessionId: number) => void) | undefined;

  constructor(rows: readonly StoredInstance[] = []) {
    for (const { leases, unreceived, openAt: _, ...fields } of rows) {
      const instance: Instance = { ...fields, unreceived: undefined, leases: new Set(), inFlightCount: 0 };
      this.instances.set(instance.id, instance);
      this.#updateSessionIndex('add', instance);
      for (const { extensions, ...lease } of leases) {
        this.addLease({ ...lease, instance, inFlightCount: lease.ids.length, extensions: new Map(extensions) });
        this.extensionCount += extensions.length;
      }
      instance.unreceived = this.leases.get(unreceived);
    }
    for (const { id } of rows.filter(({ openAt }) => openAt >= 0).sort((a, b) => a.openAt - b.openAt)) {
      this.available.add(this.instances.get(id) as Instance);
    }
  }

  /** The estimated memory usage in bytes. The estimate is the same on all members. */
  get memoryLength(): number {
    const { instances, leases, inFlightCount, extensionCount } = this;
    const leaseBytes =
      LEASE_HEAP_BYTES * leases.size +
      LEASED_MESSAGE_HEAP_BYTES * inFlightCount +
      EXTENSION_HEAP_BYTES * extensionCount;
    return WORKER_HEAP_BYTES * instances.size + leaseBytes;
  }

  /** The number of workers that are connected and not stopping. */
  get runningCount(): number {
    return [...this.instances.values()].filter(({ sessionId, isStopping }) => sessionId !== null && !isStopping).length;
  }

  /** Returns the workers and their leases for a snapshot. `idsOf` returns the ids that a lease still holds. */
  stored(idsOf: (lease: Lease) => number[]) {
    const availableIndexByWorker = new Map(Array.from(this.available, (instance, at) => [instance, at]));
    return Array.from(this.instances.values(), (instance) => {
      const { id, caller, host, pid, sessionId, takenMs, untilMs, isStopping, prefersNew } = instance;
      return {
        id,
        caller,
        host,
        pid,
        sessionId,
        takenMs,
        untilMs,
        isStopping,
        prefersNew,
        credit: creditOf(instance.credit),
        retryCount: instance.retryCount,
        possiblePoisonCount: instance.possiblePoisonCount,
        unreceived: instance.unreceived?.number ?? 0,
        openAt: availableIndexByWorker.get(instance) ?? -1,
        leases: Array.from(instance.leases, (lease) => ({
          number: lease.number,
          startMs: lease.startMs,
          untilMs: lease.untilMs,
          ids: idsOf(lease),
          extensions: [...(lease.extensions ?? [])],
        })),
      };
    });
  }

  /** @returns undefined if there is no such worker, or if it belongs to another caller. */
  find(id: number, caller: string): Instance | undefined {
    const instance = this.instances.get(id);
    return instance?.caller === caller ? instance : undefined;
  }

  join({ id, caller, host, pid, sessionId }: Pick<Instance, 'id' | 'caller' | 'host' | 'pid' | 'sessionId'>): void {
    const instance: Instance = {
      id,
      caller,
      host,
      pid,
      sessionId,
      credit: NO_CREDIT,
      takenMs: null,
      untilMs: 0,
      isStopping: false,
      prefersNew: false,
      unreceived: undefined,
      leases: new Set(),
      inFlightCount: 0,
      retryCount: 0,
      possiblePoisonCount: 0,
    };
    this.instances.set(id, instance);
    this.#updateSessionIndex('add', instance);
  }

  /** Handles a `take` request, which renews all leases of the worker and replaces its flow-control credit. */
  onTake(
    instance: Instance,
    take: Credit & { received: number; isStopping: boolean },
    sessionId: number,
    nowMs: number,
  ): void {
    if (instance.sessionId !== sessionId) {
      this.#updateSessionIndex('delete', instance);
      instance.sessionId = sessionId;
      this.#updateSessionIndex('add', instance);
    }
    instance.credit = creditOf(take);
    instance.takenMs = nowMs;
    instance.untilMs = Math.max(instance.untilMs, nowMs + take.leaseMs);
    instance.isStopping ||= take.isStopping;
    if (instance.unreceived?.number === take.received) {
      instance.unreceived = undefined;
    }
  }

  /** Disconnects the workers of a closed session, and returns them. */
  onSessionClose(sessionId: number): Instance[] {
    const instances = [...this.bySession.get(sessionId)];
    for (const instance of instances) {
      this.#updateSessionIndex('delete', instance);
      instance.sessionId = null;
      instance.takenMs = null;
      this.refresh(instance);
    }
    return instances;
  }

  addLease(lease: Lease): void {
    this.leases.set(lease.number, lease);
    lease.instance.leases.add(lease);
    lease.instance.inFlightCount += lease.inFlightCount;
    this.inFlightCount += lease.inFlightCount;
  }

  /** Removes one message from a lease, and deletes the lease once it is empty. */
  release(lease: Lease, id: number): void {
    const { instance } = lease;
    this.inFlightCount--;
    this.extensionCount -= lease.extensions?.delete(id) ? 1 : 0;
    instance.inFlightCount--;
    if (--lease.inFlightCount === 0) {
      this.leases.delete(lease.number);
      instance.leases.delete(lease);
      instance.unreceived = instance.unreceived === lease ? undefined : instance.unreceived;
    }
  }

  extend(lease: Lease, id: number, untilMs: number): void {
    lease.extensions ??= new Map();
    this.extensionCount += lease.extensions.has(id) ? 0 : 1;
    lease.extensions.set(id, Math.max(untilMs, lease.extensions.get(id) ?? 0));
  }

  /**
   * Adds the worker to `available`, or removes it. Deletes a stopping or disconnected worker that has no messages in
   * flight. Call this after each change to a worker.
   */
  refresh(instance: Instance): void {
    const { isStopping, sessionId, takenMs, unreceived, inFlightCount } = instance;
    if (!isStopping && takenMs !== null && unreceived === undefined && capacityOf(instance) > 0) {
      this.available.add(instance);
    } else {
      this.available.delete(instance);
    }
    if (inFlightCount === 0 && (isStopping || sessionId === null)) {
      this.instances.delete(instance.id);
      this.#updateSessionIndex('delete', instance);
    }
  }

  #updateSessionIndex(change: 'add' | 'delete', instance: Instance): void {
    if (instance.sessionId !== null) {
      this.bySession[change](instance.sessionId, instance);
      this.onSessionChange?.(instance.sessionId);
    }
  }
}

export function capacityOf({ credit, inFlightCount }: Instance): number {
  return credit.concurrency + credit.prefetchCount - inFlightCount;
}

function creditOf({ concurrency, prefetchCount, keyBatchLength, maxBytes, leaseMs, clockMs }: Credit): Credit {
  return { concurrency, prefetchCount, keyBatchLength, maxBytes, leaseMs, clockMs };
}
