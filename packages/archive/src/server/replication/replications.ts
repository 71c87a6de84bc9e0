// SPDX-License-Identifier: Apache-2.0
/** Recordings of other archives that are being copied into this one. */

import { NULL_VALUE, PeerQuotas } from '@aeron/codecs/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { NULL_POSITION } from '../../storage/recording-descriptor.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { Completion } from '../control/control-session.ts';
import type { Recordings } from '../recording/recordings.ts';
import { planReplication, type RequestedReplication } from './replication-plan.ts';
import { ReplicationSession } from './replication-session.ts';

export class Replications {
  readonly #dependencies: ConductorDependencies;
  readonly #recordings: Recordings;
  /** Limits the number of replications. A replication that copies data also counts towards the limit of recordings. */
  readonly #quotas: PeerQuotas;
  readonly #active = new Map<number | bigint, ReplicationSession>();

  constructor(dependencies: ConductorDependencies, recordings: Recordings) {
    this.#dependencies = dependencies;
    this.#recordings = recordings;
    this.#quotas = new PeerQuotas('REPLICATIONS', dependencies.counters.limits.REPLICATIONS);
  }

  /**
   * Starts a replication. Signals and errors that follow have the replication id as their correlation id.
   *
   * @returns the replication id.
   * @throws ArchiveError UNKNOWN_RECORDING, ACTIVE_RECORDING, GENERIC. @throws AeronError INVALID_URI.
   */
  start(request: ControlRequest, requested: RequestedReplication): number {
    const { catalog, config, nextSessionId, sessions } = this.#dependencies;
    const { identity } = request;
    const quotas = this.#quotas;
    if (quotas.total >= quotas.allPeers) {
      quotas.countRejection();
      throw new ArchiveError('MAX_RECORDINGS', `max concurrent replications reached: ${quotas.allPeers}`);
    }
    const rejection = quotas.rejection(identity, quotas.usedBy(identity) + 1);
    if (rejection !== undefined) {
      throw new ArchiveError('MAX_RECORDINGS', rejection);
    }
    const replicationChannel = requested.replicationChannel || config.replicationChannel;
    const plan = planReplication({ ...requested, replicationChannel }, nextSessionId());
    const { dstRecordingId } = requested;
    const destination = dstRecordingId === NULL_VALUE ? undefined : catalog.find(plan.dstRecordingId);
    if (dstRecordingId !== NULL_VALUE && destination === undefined) {
      throw new ArchiveError('UNKNOWN_RECORDING', `unknown destination recording id ${dstRecordingId}`);
    }
    if (destination?.stopPosition === NULL_POSITION) {
      throw new ArchiveError('ACTIVE_RECORDING', `cannot replicate to active recording ${dstRecordingId}`);
    }
    const { replicationId } = plan;
    const onClosed = (): void => {
      if (this.#active.delete(replicationId)) {
        quotas.release(identity);
      }
    };
    const session = new ReplicationSession(this.#dependencies, this.#recordings, request, { plan, onClosed });
    this.#active.set(replicationId, session);
    quotas.forceAcquire(identity);
    sessions.add(session);
    return replicationId;
  }

  /** Stops a replication. The copied data stays. @throws ArchiveError UNKNOWN_REPLICATION. */
  stop(replicationId: number | bigint): Completion {
    const session = this.#active.get(replicationId);
    if (session === undefined || session.isEnding) {
      throw new ArchiveError('UNKNOWN_REPLICATION', `unknown replication id ${replicationId}`);
    }
    session.stop('stop replication');
    return () => !this.#active.has(replicationId);
  }
}
