// SPDX-License-Identifier: Apache-2.0
/** Publishes the metrics that only a leader can measure: request count, commit latency and follower lag. */
import type { Counter } from '@aeron/client';
import { addCounter, type PendingResource } from '@aeron/client/internal';
import { CLUSTER_COUNTERS } from '@aeron/codecs/internal';
import { NS_PER_MS } from '@aeron/core/internal';
import type { ConsensusView } from '../../consensus/consensus-rules.ts';
import { clusterCounter } from '../../status/cluster-counter-details.ts';
import type { LogDependencies } from '../log/log-dependencies.ts';
import type { MemberPositions } from '../log/service-requests.ts';

const PUBLISH_INTERVAL_NS = 250 * NS_PER_MS;

interface FollowerCounters {
  readonly lag: PendingResource<Counter>;
  readonly contactAge: PendingResource<Counter>;
  /** The time and commit position when the leader began to monitor the follower. They apply until its first message. */
  readonly sinceMs: number;
  readonly sincePosition: number;
}

interface MetricSources {
  readonly view: ConsensusView;
  readonly progresses: MemberPositions;
  readonly queries: { readonly count: number };
}

export class LeaderMetrics {
  readonly #dependencies: LogDependencies;
  readonly #sources: MetricSources;
  readonly #followers = new Map<number, FollowerCounters>();
  #nextPublishNs = 0;
  #lastEndPosition = 0;
  /** The end position of the entry whose commit latency is being measured, or 0. */
  #samplePosition = 0;
  #sampleStartNs = 0;

  constructor(dependencies: LogDependencies, sources: MetricSources) {
    this.#dependencies = dependencies;
    this.#sources = sources;
  }

  /** Samples the commit latency of one entry at a time. Call it whenever the member advances. */
  sampleCommitLatency(nowNs: number, commitPosition: number): void {
    const { counters, publisher } = this.#dependencies;
    if (this.#samplePosition > 0 && commitPosition >= this.#samplePosition) {
      counters.commitLatency.record(nowNs - this.#sampleStartNs);
      this.#samplePosition = 0;
    }
    if (this.#samplePosition === 0 && publisher.endPosition !== this.#lastEndPosition) {
      this.#samplePosition = publisher.endPosition;
      this.#sampleStartNs = nowNs;
    }
    this.#lastEndPosition = publisher.endPosition;
  }

  /** Cancels the latency measurement, because the next leader may truncate the entry. */
  onElection(): void {
    this.#samplePosition = 0;
    this.#lastEndPosition = this.#dependencies.publisher.endPosition;
  }

  publish(nowNs: number): void {
    if (nowNs < this.#nextPublishNs) {
      return;
    }
    this.#nextPublishNs = nowNs + PUBLISH_INTERVAL_NS;
    const { counters, membership, publisher } = this.#dependencies;
    const { queries, view } = this.#sources;
    counters.requests.set(publisher.entryCount - publisher.eventCount + queries.count);
    const isLeader = view.role === 'LEADER' && view.electionState === 'CLOSED';
    const followerIds = isLeader ? membership.others.map(({ id }) => id) : [];
    for (const [id, { lag, contactAge }] of this.#followers) {
      if (!followerIds.includes(id)) {
        this.#followers.delete(id);
        lag.cancel();
        contactAge.cancel();
      }
    }
    for (const id of followerIds) {
      this.#publishFollower(id, nowNs);
    }
  }

  #publishFollower(memberId: number, nowNs: number): void {
    const { progresses, view } = this.#sources;
    const nowMs = nowNs / NS_PER_MS;
    const follower = this.#followers.get(memberId) ?? {
      lag: this.#addCounter('FOLLOWER_LAG', memberId),
      contactAge: this.#addCounter('FOLLOWER_LAST_CONTACT', memberId),
      sinceMs: nowMs,
      sincePosition: view.commitPosition,
    };
    this.#followers.set(memberId, follower);
    const { logPosition, timeNs } = progresses.get(memberId);
    const hasReportedPosition = logPosition >= 0 && timeNs / NS_PER_MS >= follower.sinceMs;
    const lagBytes = view.commitPosition - (hasReportedPosition ? logPosition : follower.sincePosition);
    const lastContactAgeMs = nowMs - Math.max(view.lastContactMs(memberId), follower.sinceMs);
    follower.lag.poll(nowNs)?.set(Math.max(0, lagBytes));
    follower.contactAge.poll(nowNs)?.set(Math.max(0, Math.round(lastContactAgeMs)));
  }

  #addCounter(name: 'FOLLOWER_LAG' | 'FOLLOWER_LAST_CONTACT', memberId: number): PendingResource<Counter> {
    const { aeron, config } = this.#dependencies;
    const label = `${CLUSTER_COUNTERS[name].label}: followerId=${memberId}`;
    return addCounter(aeron, clusterCounter(name, config.clusterId, label));
  }
}
