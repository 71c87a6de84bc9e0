// SPDX-License-Identifier: Apache-2.0
/**
 * The agent of a backup: one round after the other, with a cool-down in between.
 *
 * @source aeron-cluster/ClusterBackupAgent
 */
import { ArchiveError } from '@aeron/archive';
import type { ArchiveSession } from '@aeron/archive/low-level';
import { type Agent, AgentTerminationError, isAeronError, toError } from '@aeron/core/internal';
import type { BackupDependencies } from './backup-dependencies.ts';
import { BackupRound } from './backup-round.ts';

const HEARTBEAT_INTERVAL_NS = 1_000_000_000;

export class BackupAgent implements Agent {
  readonly roleName = 'cluster-backup';
  readonly #dependencies: BackupDependencies;
  readonly #archive: ArchiveSession;
  readonly #heartbeat: () => void;
  #round: BackupRound | undefined;
  #roundCount = 0;
  #roundAtNs = 0;
  #heartbeatAtNs = 0;

  constructor(dependencies: BackupDependencies, archive: ArchiveSession, heartbeat: () => void) {
    this.#dependencies = dependencies;
    this.#archive = archive;
    this.#heartbeat = heartbeat;
  }

  doWork(): number {
    const { aeron, platform } = this.#dependencies;
    const nowNs = platform.clock.nanoTime();
    const workCount = (aeron.conductorAgentInvoker?.invoke() ?? 0) + this.#archive.poll();
    if (aeron.isClosed || this.#archive.state !== 'CONNECTED') {
      throw new AgentTerminationError(`the ${aeron.isClosed ? 'media driver' : 'archive'} of the backup is gone`);
    }
    if (nowNs >= this.#heartbeatAtNs) {
      this.#heartbeatAtNs = nowNs + HEARTBEAT_INTERVAL_NS;
      this.#heartbeat();
    }
    try {
      if (nowNs >= this.#roundAtNs) {
        this.#round ??= new BackupRound(this.#dependencies, this.#archive, this.#nextEndpoints());
        this.#round.poll();
      }
    } catch (error) {
      this.#reset(toError(error), nowNs);
    }
    return workCount;
  }

  onClose(): void {
    this.#dependencies.enter('CLOSED');
    this.#round?.close();
    this.#archive.close();
  }

  /** Each round begins with another member, so that one which answers but can't deliver does not block the backup. */
  #nextEndpoints(): string[] {
    const endpoints = this.#dependencies.config.clusterConsensusEndpoints;
    const first = this.#roundCount++ % endpoints.length;
    return [...endpoints.slice(first), ...endpoints.slice(0, first)];
  }

  #reset(error: Error, nowNs: number): void {
    const { config, emit, enter, onError } = this.#dependencies;
    if (isDiskFailure(error)) {
      throw new AgentTerminationError(`the backup can't write: ${error.message}`, { cause: error });
    }
    const round = this.#round;
    this.#round = undefined;
    this.#roundAtNs = nowNs + config.coolDownIntervalNs;
    onError(error);
    round?.close();
    enter('RESET_BACKUP');
    emit('possibleFailure', error);
  }
}

function isDiskFailure(error: Error): boolean {
  return error instanceof ArchiveError
    ? error.errorCode === 'STORAGE_SPACE'
    : isAeronError(error) && ['STORAGE_SPACE', 'FILE_ACCESS'].includes(error.code);
}
