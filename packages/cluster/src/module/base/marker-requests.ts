// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when a leader appends version markers: log entries that record the oldest service version that may replay the
 * log. See docs/internals/recovery.md#rollback.
 */
import type { MinReaderMarkerFields } from '@aeron/codecs/internal-cluster';
import { BASELINE_POSITION, DEFAULT_APP_VERSION } from '../../config/snapshot-versions.ts';

export interface MarkerLog {
  /** The oldest app version among the members, or 0 while the version of a member is unknown. */
  oldestAppVersion(): number;
  /** @returns the log position after the marker, or undefined if the log is back pressured. */
  append(marker: MinReaderMarkerFields): number | undefined;
}

interface LeaderState {
  readonly leadershipTermId: number;
  readonly commitPosition: number;
}

export class MarkerRequests {
  /** Each service's baseline marker, with the `minReaderVersion` that its release starts with. Keyed by service id. */
  readonly #baselines = new Map<number, MinReaderMarkerFields>();
  /** The markers to append in the current term. */
  #pendingMarkers: MinReaderMarkerFields[] = [];
  #leadershipTermId: number | undefined;
  /** The log position after the last marker of the current term. */
  #lastMarkerEndPosition = 0;

  /** Whether a service has requested a marker for a feature flag, and that marker has not been appended yet. */
  get hasQueuedFlagMarker(): boolean {
    return this.#pendingMarkers.some(({ logPosition }) => logPosition !== BASELINE_POSITION);
  }

  add(marker: MinReaderMarkerFields): void {
    if (marker.logPosition !== BASELINE_POSITION) {
      this.#pendingMarkers.push(marker);
      return;
    }
    this.#baselines.set(marker.serviceId, marker);
    this.#leadershipTermId = undefined;
  }

  /** Must be called on the leader. @returns the number of markers that were appended. */
  poll(leadershipTermId: number, log: MarkerLog): number {
    this.#enterTerm(leadershipTermId);
    let count = 0;
    for (let index = 0; index < this.#pendingMarkers.length; index++) {
      const marker = this.#pendingMarkers[index] as MinReaderMarkerFields;
      // A service repeats its request in each term, so requests of earlier terms are dropped.
      const isStale = marker.leadershipTermId !== leadershipTermId;
      const endPosition = !isStale && canAppendMarker(marker, log.oldestAppVersion()) ? log.append(marker) : undefined;
      if (isStale || endPosition !== undefined) {
        this.#pendingMarkers.splice(index--, 1);
        this.#lastMarkerEndPosition = endPosition ?? this.#lastMarkerEndPosition;
        count += isStale ? 0 : 1;
      }
    }
    return count;
  }

  /** Whether the leader has a marker that is ready to append, or appended but not committed yet. */
  hasUncommittedMarker({ leadershipTermId, commitPosition }: LeaderState, oldestAppVersion: number): boolean {
    this.#enterTerm(leadershipTermId);
    return (
      this.#lastMarkerEndPosition > commitPosition ||
      this.#pendingMarkers.some((marker) => canAppendMarker(marker, oldestAppVersion))
    );
  }

  /** Queues the baseline markers again in each new term, because an election may truncate an uncommitted marker. */
  #enterTerm(leadershipTermId: number): void {
    if (leadershipTermId !== this.#leadershipTermId) {
      const baselines = [...this.#baselines.values()].filter(
        ({ minReaderVersion }) => minReaderVersion > DEFAULT_APP_VERSION,
      );
      const nonBaselineMarkers = this.#pendingMarkers.filter(({ logPosition }) => logPosition !== BASELINE_POSITION);
      this.#pendingMarkers = [...baselines.map((marker) => ({ ...marker, leadershipTermId })), ...nonBaselineMarkers];
      this.#leadershipTermId = leadershipTermId;
      this.#lastMarkerEndPosition = 0;
    }
  }
}

/** A baseline marker must wait until a rolling upgrade is complete, because it stops members with an older version. */
function canAppendMarker({ logPosition, minReaderVersion }: MinReaderMarkerFields, oldestAppVersion: number): boolean {
  return logPosition !== BASELINE_POSITION || oldestAppVersion >= minReaderVersion;
}
