// SPDX-License-Identifier: Apache-2.0
/**
 * The consensus module's state that is derived from the log, and that its snapshots hold: sessions, timers and service
 * messages.
 */
import { NS_PER_MS } from '@aeron/core/internal';
import type { ConsensusModuleConfig } from '../config/consensus-module-config.ts';
import { ClusterTimers } from './cluster-timers.ts';
import { PendingServiceMessages } from './pending-service-messages.ts';
import { type SessionRecord, SessionTable } from './session-table.ts';

export class ReplicatedState {
  readonly sessions: SessionTable;
  readonly timers: ClusterTimers;
  /** Indexed by service id. */
  readonly serviceMessages: readonly PendingServiceMessages[];
  /** Application versions seen in the log since `repairServiceMessages` ran. Only diagnostic, so not in snapshots. */
  readonly logVersions: number[] = [];

  constructor(config: ConsensusModuleConfig) {
    const { maxConcurrentSessions, sessionTimeoutNs, serviceCount } = config;
    this.sessions = new SessionTable({ maxConcurrentSessions, sessionTimeoutMs: sessionTimeoutNs / NS_PER_MS });
    this.timers = new ClusterTimers(serviceCount);
    this.serviceMessages = Array.from(
      { length: serviceCount },
      (_, serviceId) => new PendingServiceMessages(serviceId),
    );
  }

  onCommit(commitPosition: number): void {
    this.sessions.onCommit(commitPosition);
    this.timers.onCommit(commitPosition);
    for (const messages of this.serviceMessages) {
      messages.onCommit(commitPosition);
    }
  }

  /** Call it when this member, as a former leader, has read only the last fragments of an entry that it appended. */
  onRemainingLogged(logPosition: number): void {
    for (const messages of this.serviceMessages) {
      messages.onRemainingLogged(logPosition);
    }
  }

  /**
   * Rolls back the entries that were appended after `commitPosition`.
   * @returns the sessions that were removed because those entries had opened them.
   */
  rollBack(commitPosition: number): readonly SessionRecord[] {
    this.timers.rollBack(commitPosition);
    for (const messages of this.serviceMessages) {
      messages.rollBack(commitPosition);
    }
    return this.sessions.rollBack(commitPosition);
  }
}
