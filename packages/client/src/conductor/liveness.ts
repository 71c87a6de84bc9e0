// SPDX-License-Identifier: Apache-2.0
/**
 * Checks whether the driver's heartbeat is recent, and whether the driver still has this client registered. If a check
 * fails, the client must close. A long pause of this process is not itself a failure, because the driver also pauses
 * when the machine sleeps.
 *
 * The driver creates the client's heartbeat counter together with the client's first resource. Until then the client
 * can't write a heartbeat.
 */
import {
  CLIENT_PROGRESS_CLOSED,
  type CncFile,
  findHeartbeatCounterId,
  hasDriverProcessExited,
  heartbeatLabelSuffix,
  isHeartbeatActive,
  putClientProgress,
  putClientThread,
} from '@aeron/codecs/internal';
import { type CountersReader, NULL_COUNTER_ID } from '@aeron/core';
import {
  AtomicCounter,
  COMMIT,
  formatDurationNs,
  joinMessages,
  NS_PER_MS,
  VERSION,
  withFields,
} from '@aeron/core/internal';
import {
  ClientTimeoutError,
  ConductorServiceTimeoutError,
  DriverShutdownError,
  DriverTimeoutError,
} from '../waiting/client-errors.ts';
import type { ClientConfig } from './client-options.ts';
import { appendToLabel } from './counter-label.ts';
import type { DriverProxy } from './driver-proxy.ts';

const SHUTDOWN_HEARTBEAT_VALUE = -1;
/** Ends the client timeout errors: why the driver received no heartbeat from this client, and what to do. */
export const BLOCKED_EVENT_LOOP_ADVICE =
  'the event loop was blocked or the process was suspended. Split long work into short steps, run it in a worker thread, ' +
  'or raise the driver setting aeron.client.liveness.timeout';

export class Liveness {
  readonly #config: ClientConfig;
  readonly #proxy: DriverProxy;
  readonly #counters: CountersReader;
  readonly #cnc: CncFile;
  /** How long the driver waits for a heartbeat before it removes the client. */
  readonly #livenessTimeoutNs: number;
  lastServiceNs: number;
  #lastKeepAliveNs: number;
  #driverHeartbeatMs: number;
  /** When the driver's heartbeat last changed, by the monotonic clock. */
  #driverHeartbeatChangedNs: number;
  #heartbeatCounter: AtomicCounter | undefined;

  constructor(config: ClientConfig, proxy: DriverProxy, counters: CountersReader, cnc: CncFile) {
    this.#config = config;
    this.#proxy = proxy;
    this.#counters = counters;
    this.#cnc = cnc;
    this.#livenessTimeoutNs = cnc.clientLivenessTimeoutNs;
    this.lastServiceNs = this.#lastKeepAliveNs = config.platform.clock.nanoTime();
    this.#driverHeartbeatMs = proxy.driverHeartbeatMs;
    this.#driverHeartbeatChangedNs = this.lastServiceNs;
  }

  /** Records a duty cycle. @throws ConductorServiceTimeoutError if the driver may have removed this paused client. */
  onService(nowNs: number, hasPendingCommands: boolean): void {
    const intervalNs = nowNs - this.lastServiceNs;
    // Without a heartbeat counter a removal is invisible, and an unread response may name a resource that was freed.
    const isUnverifiable = this.#heartbeatCounter === undefined && hasPendingCommands;
    if (intervalNs > this.#livenessTimeoutNs && (isUnverifiable || this.isRemovedByDriver())) {
      throw new ConductorServiceTimeoutError(
        joinMessages([
          withFields`service interval exceeded: timeout=${formatDurationNs(this.#livenessTimeoutNs)}`,
          withFields`interval=${formatDurationNs(Math.round(intervalNs / NS_PER_MS) * NS_PER_MS)}: ${BLOCKED_EVENT_LOOP_ADVICE}`,
        ]),
      );
    }
    // A pause of this process adds at most half the driver timeout to the age of the driver's heartbeat. After a
    // suspend, the client may resume before the driver does.
    this.#driverHeartbeatChangedNs += Math.max(0, intervalNs - (this.#config.settings.driverTimeoutMs * NS_PER_MS) / 2);
    this.lastServiceNs = nowNs;
  }

  /** The next time at which `keepAlive` must be called. */
  get nextKeepAliveNs(): number {
    return this.#lastKeepAliveNs + this.#config.settings.keepAliveIntervalNs;
  }

  /**
   * Once per keep-alive interval, checks the driver's heartbeat and writes the client's heartbeat.
   *
   * @param eventsPosition the position up to which the client has handled the driver's events.
   * @returns 1 if the interval had elapsed, else 0.
   * @throws DriverTimeoutError when the driver is gone; AeronError when the driver has removed this client.
   */
  keepAlive(nowNs: number, eventsPosition: number): number {
    if (nowNs - this.#lastKeepAliveNs <= this.#config.settings.keepAliveIntervalNs) {
      return 0;
    }
    this.#checkDriverAlive(nowNs);
    this.#writeHeartbeat(this.#config.platform.clock.epochMs());
    if (this.#heartbeatCounter !== undefined) {
      putClientProgress(this.#counters, this.#heartbeatCounter.id, eventsPosition);
    }
    this.#lastKeepAliveNs = nowNs;
    return 1;
  }

  /**
   * Records in the heartbeat counter that this client has closed. The close command is not enough, because it may be
   * stuck behind a dead client's unfinished command. The driver would then take this client for paused, and it never
   * unblocks the command ring while a client is paused.
   */
  markClosed(): void {
    const counterId = this.#heartbeatCounter?.id;
    // A freed counter keeps its registration id until it is reused.
    if (counterId !== undefined && this.#counters.getRoundedRegistrationId(counterId) === this.#proxy.clientId) {
      putClientProgress(this.#counters, counterId, CLIENT_PROGRESS_CLOSED);
    }
  }

  /**
   * Looks up the heartbeat counter if it is not yet known, and stores this client's thread id as the counter's
   * reference id. Called after each driver message, so that the driver sees the thread id early.
   */
  findHeartbeatCounter(): void {
    if (this.#heartbeatCounter === undefined) {
      this.#writeHeartbeat(this.#config.platform.clock.epochMs());
    }
  }

  /** Whether the driver removed this client. Always false before the client's heartbeat counter exists. */
  isRemovedByDriver(): boolean {
    const heartbeat = this.#heartbeatCounter;
    return heartbeat !== undefined && !isHeartbeatActive(this.#counters, heartbeat.id, this.#proxy.clientId);
  }

  /**
   * Throws if the driver is gone. Checks that its heartbeat timestamp still changes. Comparing the timestamp with the
   * wall clock would be unreliable, because that clock may jump.
   */
  #checkDriverAlive(nowNs: number): void {
    const { aeronDirectory, platform, settings } = this.#config;
    const heartbeatMs = this.#proxy.driverHeartbeatMs;
    if (heartbeatMs === SHUTDOWN_HEARTBEAT_VALUE) {
      throw new DriverShutdownError(`MediaDriver (${aeronDirectory}) has been shutdown`);
    }
    if (hasDriverProcessExited(this.#cnc, platform.host)) {
      throw new DriverTimeoutError(withFields`MediaDriver (${aeronDirectory}) process exited: pid=${this.#cnc.pid}`);
    }
    if (heartbeatMs !== this.#driverHeartbeatMs) {
      this.#driverHeartbeatMs = heartbeatMs;
      this.#driverHeartbeatChangedNs = nowNs;
    }
    const ageMs = Math.round((nowNs - this.#driverHeartbeatChangedNs) / NS_PER_MS);
    if (ageMs > settings.driverTimeoutMs) {
      const age = withFields`age=${ageMs}ms > timeout=${settings.driverTimeoutMs}ms`;
      throw new DriverTimeoutError(withFields`MediaDriver (${aeronDirectory}) keepalive: ${age}`);
    }
  }

  /** Writes this client's heartbeat, unless the driver has not created its counter yet. */
  #writeHeartbeat(nowMs: number): void {
    const { clientId } = this.#proxy;
    const heartbeat = this.#heartbeatCounter;
    if (heartbeat !== undefined) {
      if (this.isRemovedByDriver()) {
        throw new ClientTimeoutError(
          joinMessages([
            withFields`unexpected close of heartbeat timestamp counter: counterId=${heartbeat.id}: the driver removed this client:`,
            BLOCKED_EVENT_LOOP_ADVICE,
          ]),
        );
      }
      heartbeat.set(nowMs);
      return;
    }
    const counterId = findHeartbeatCounterId(this.#counters, clientId);
    if (counterId === NULL_COUNTER_ID) {
      return;
    }
    this.#heartbeatCounter = new AtomicCounter(this.#counters.valuesBuffer, counterId);
    this.#heartbeatCounter.set(nowMs);
    putClientThread(this.#counters, counterId, this.#config.platform.host);
    const labelSuffix = heartbeatLabelSuffix(this.#config.settings.clientName, VERSION, COMMIT);
    appendToLabel(this.#counters.metaDataBuffer, counterId, labelSuffix);
  }
}
