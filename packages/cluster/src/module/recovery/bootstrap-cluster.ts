// SPDX-License-Identifier: Apache-2.0
/**
 * Collects the information from which `planStart` decides whether this member bootstraps a cluster.
 *
 * A member with an empty directory may have belonged to a cluster that still runs, and must not bootstrap a second one.
 * So it first listens for such a cluster, and withholds its disk id until then. See
 * docs/internals/recovery.md#incarnations.
 */

import type { LogStateQuery } from '../../consensus/messages.ts';
import { NO_INCARNATION } from '../../consensus/plan-rejoin.ts';
import { awaitsIncarnation, mayBootstrap, type StartInfo } from '../../consensus/plan-start.ts';
import { randomId } from '../../files/member-record.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

/**
 * At most this much of the time between two polls counts as time spent listening for an existing cluster. During a
 * longer pause, the driver may have been paused too.
 */
const MAX_POLL_GAP_NS = 200_000_000;
/** A voter counts as running for this many election timeouts after its last `LogStateQuery`. */
const PEER_LIVENESS_MULTIPLIER = 10;

export class ClusterBootstrap {
  readonly #dependencies: ModuleDependencies;
  /** The remaining time for which the member listens for an existing cluster that it may have belonged to. */
  #remainingListenNs: number;
  #lastPollNs: number;
  /** When each of the other voters last queried this member's log state. */
  readonly #lastProbeNsByMemberId = new Map<number, number>();

  constructor(dependencies: ModuleDependencies) {
    this.#dependencies = dependencies;
    this.#remainingListenNs = dependencies.config.bootstrapDelayNs;
    this.#lastPollNs = dependencies.platform.clock.nanoTime();
  }

  /** Whether the member has listened long enough to be contacted by any cluster that lists its address. */
  get hasListened(): boolean {
    return this.#remainingListenNs <= 0;
  }

  /** Call this after each read of the member's inbox. */
  onInboxRead(nowNs: number): void {
    this.#remainingListenNs -= Math.min(nowNs - this.#lastPollNs, MAX_POLL_GAP_NS);
    this.#lastPollNs = nowNs;
  }

  onLogStateQuery({ memberId }: LogStateQuery): void {
    if (this.#dependencies.membership.voters.otherIds.includes(memberId)) {
      this.#lastProbeNsByMemberId.set(memberId, this.#lastPollNs);
    }
  }

  /**
   * Decides how this member responds to a `LogStateQuery`. A member that is still listening for an existing cluster
   * does not respond, because the other members would use its disk id to bootstrap a cluster that includes it. It
   * responds once it has finished listening. A restored member does respond while it listens, but without its disk id.
   * Members with a higher member id then leave the bootstrap to the restored member.
   *
   * @returns the disk id for the response: 0 to withhold the id, and undefined to send no response.
   */
  diskIdForResponse(): number | undefined {
    const { memberFiles, membership } = this.#dependencies;
    const { record } = memberFiles;
    // A cluster's only voter also sends no response while it is still listening. Otherwise a learner would conclude
    // from the response that there is no data to copy.
    const isListening =
      !this.hasListened && (record.incarnationId === undefined || membership.voters.otherIds.length === 0);
    if (isListening) {
      return awaitsIncarnation(record) ? 0 : undefined;
    }
    return mayBootstrap(record) ? record.diskId : 0;
  }

  /** Returns the inputs that `planStart` needs to decide on a bootstrap. */
  info(): Pick<StartInfo, 'probingIds' | 'randomId' | 'hasListened'> {
    const { config, memberFiles, platform } = this.#dependencies;
    const livenessCutoffNs = this.#lastPollNs - PEER_LIVENESS_MULTIPLIER * config.electionTimeoutNs;
    return {
      probingIds: [...this.#lastProbeNsByMemberId].flatMap(([id, requestedNs]) =>
        requestedNs >= livenessCutoffNs ? [id] : [],
      ),
      randomId: awaitsIncarnation(memberFiles.record) ? randomId(platform.host) : NO_INCARNATION,
      hasListened: this.hasListened,
    };
  }
}
