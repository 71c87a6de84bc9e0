// SPDX-License-Identifier: Apache-2.0
/**
 * The driver's record of one client. The client writes the time to its heartbeat counter. If that time is too old, or
 * the client's thread has exited, the client counts as gone, and its resources are released in the same timer tick.
 *
 * The heartbeat is a wall-clock time, which may jump, so the driver measures the client's inactivity with the monotonic
 * clock. A client in the driver's own process never times out. Conductor only.
 */
import { clientNameInLabel, hasClientThreadExited, isClientInProcess } from '@aeron/codecs/internal';
import {
  type AtomicCounter,
  type ManagedResource,
  ManagedResources,
  NO_WAIT_QUEUE,
  NS_PER_MS,
  printable,
  type Watch,
} from '@aeron/core/internal';
import { newClientHeartbeat } from '../status/driver-counters.ts';
import type { BaseDependencies } from './base-dependencies.ts';

/** @source aeron-driver/AeronClient */
export class AeronClient implements ManagedResource {
  readonly clientId: number;
  /**
   * Whether the client signals when it writes commands or messages, or advances its position. Java and C clients don't.
   */
  readonly isSignalling: boolean;
  /** Keeps the conductor polling if this client sends no wake-up signals. Undefined if it does send them. */
  readonly #pollingWatch: Watch | undefined;
  readonly #livenessTimeoutNs: number;
  /** The heartbeat counter, into which the client writes the Unix time in milliseconds. */
  readonly #heartbeat: AtomicCounter;
  readonly #dependencies: BaseDependencies;
  /** The value of the heartbeat at the last check. */
  #heartbeatMs: number;
  #checkedAtNs: number;
  /** When the client was last known to be alive. */
  #lastAliveAtNs: number;
  #hasTimedOut = false;
  #isClosedByCommand = false;
  #hasThreadExited = false;

  constructor(clientId: number, heartbeat: AtomicCounter, dependencies: BaseDependencies) {
    this.clientId = clientId;
    this.isSignalling = dependencies.resources.wakeFile?.isClientSignalling(clientId) === true;
    this.#pollingWatch = this.isSignalling ? undefined : dependencies.job.watch(NO_WAIT_QUEUE);
    dependencies.nonSignallingClientCount += this.isSignalling ? 0 : 1;
    this.#livenessTimeoutNs = dependencies.config.clientLivenessTimeoutNs;
    this.#heartbeat = heartbeat;
    this.#dependencies = dependencies;
    this.#heartbeatMs = heartbeat.get();
    this.#checkedAtNs = this.#lastAliveAtNs = dependencies.clock.nanoTime();
  }

  /** The name that the client added to the label of its heartbeat counter, if any. */
  get name(): string {
    return printable(clientNameInLabel(this.#dependencies.counters.getCounterLabel(this.#heartbeat.id)));
  }

  /** Whether the client has timed out, closed or exited, so that its resources must be released. */
  get hasTimedOut(): boolean {
    return this.#hasTimedOut;
  }

  get hasReachedEndOfLife(): boolean {
    return this.#hasTimedOut;
  }

  onKeepalive(nowMs: number): void {
    this.#heartbeat.set(nowMs);
  }

  /** Marks the client as closed. The next timer tick removes it, without incrementing `CLIENT_TIMEOUTS`. */
  onClosedByCommand(): void {
    this.#isClosedByCommand = true;
    this.#heartbeat.set(0);
  }

  /** Checks whether the client's thread still runs. @returns whether the thread has exited since the last call. */
  detectThreadExit(): boolean {
    const { counters, resources } = this.#dependencies;
    if (this.#hasThreadExited || !hasClientThreadExited(counters, this.#heartbeat.id, resources.platform.host)) {
      return false;
    }
    this.#hasThreadExited = true;
    return true;
  }

  onTimeEvent(nowNs: number, nowMs: number): void {
    this.#checkHeartbeat(nowNs, nowMs);
    const isGone = this.#isClosedByCommand || this.#hasThreadExited;
    if (!isGone && nowNs - this.#lastAliveAtNs <= this.#livenessTimeoutNs) {
      return;
    }
    const { clientProxy, counters, resources } = this.#dependencies;
    if (!isGone && isClientInProcess(counters, this.#heartbeat.id, resources.platform.host)) {
      this.#dependencies.clientPausedAtNs = nowNs;
      return;
    }
    this.#hasTimedOut = true;
    if (!this.#isClosedByCommand) {
      this.#dependencies.increment('CLIENT_TIMEOUTS');
      clientProxy.send('ON_CLIENT_TIMEOUT', { clientId: this.clientId });
    }
    clientProxy.send('ON_UNAVAILABLE_COUNTER', { correlationId: this.clientId, counterId: this.#heartbeat.id });
  }

  close(): void {
    this.#pollingWatch?.close();
    this.#dependencies.nonSignallingClientCount -= this.isSignalling ? 0 : 1;
    this.#heartbeat.close();
  }

  /**
   * If the heartbeat has changed, uses the heartbeat's age to compute when the client was last alive. The result is
   * never earlier than the previous check, because the heartbeat was written after that check.
   */
  #checkHeartbeat(nowNs: number, nowMs: number): void {
    const heartbeatMs = this.#heartbeat.get();
    if (heartbeatMs !== this.#heartbeatMs) {
      const ageNs = Math.max(nowMs - heartbeatMs, 0) * NS_PER_MS;
      this.#heartbeatMs = heartbeatMs;
      this.#lastAliveAtNs = Math.max(nowNs - ageNs, this.#checkedAtNs);
    }
    this.#checkedAtNs = nowNs;
  }
}

// The driver's clients. A record is created lazily, by the first command that needs one. Conductor only.

export class Clients extends ManagedResources<AeronClient> {
  readonly #dependencies: BaseDependencies;

  constructor(dependencies: BaseDependencies) {
    super(dependencies.onError);
    this.#dependencies = dependencies;
  }

  /** Checks the threads of all clients. @returns whether any thread has exited since the last call. */
  detectThreadExits(): boolean {
    let hasExited = false;
    for (let i = 0; i < this.items.length; i++) {
      hasExited = this.items[i]?.detectThreadExit() || hasExited;
    }
    return hasExited;
  }

  byId(clientId: number): AeronClient | undefined {
    return this.find((client) => client.clientId === clientId);
  }

  /**
   * Returns the client, or adds it with a heartbeat counter. The client is notified of that counter before any other
   * event.
   *
   * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
   */
  getOrAdd(clientId: number): AeronClient {
    const existing = this.byId(clientId);
    if (existing !== undefined) {
      return existing;
    }
    const { counters, clock, clientProxy } = this.#dependencies;
    const heartbeat = newClientHeartbeat(counters, clientId, clock.epochMs());
    const client = new AeronClient(clientId, heartbeat, this.#dependencies);
    this.add(client);
    clientProxy.send('ON_COUNTER_READY', { correlationId: clientId, counterId: heartbeat.id });
    return client;
  }
}
