// SPDX-License-Identifier: Apache-2.0
/** Decides when a leader appends the rollback markers of its services. See docs/internals/recovery.md#rollback. */
import type { MinReaderMarkerFields } from '@aeron/codecs/internal-cluster';
import { BASELINE_POSITION, FIRST_VERSION } from '../../config/snapshot-versions.ts';

export interface MarkerLog {
  /** The oldest app version among the members, or 0 while the version of a voter is unknown. */
  oldestAppVersion(): number;
  /** @returns false if the log is back pressured. */
  append(marker: MinReaderMarkerFields): boolean;
}

export class MarkerRequests {
  /** The baseline of each service, by service id. */
  readonly #baselines = new Map<number, MinReaderMarkerFields>();
  /** The markers to append in the current term. */
  #requests: MinReaderMarkerFields[] = [];
  #leadershipTermId: number | undefined;

  add(marker: MinReaderMarkerFields): void {
    if (marker.logPosition !== BASELINE_POSITION) {
      this.#requests.push(marker);
      return;
    }
    this.#baselines.set(marker.serviceId, marker);
    this.#leadershipTermId = undefined;
  }

  /** Must be called on the leader. @returns the number of markers that were appended. */
  poll(leadershipTermId: number, log: MarkerLog): number {
    if (leadershipTermId !== this.#leadershipTermId) {
      // Repeat the baselines in each term, because an election may truncate an uncommitted marker.
      const baselines = [...this.#baselines.values()].filter(
        ({ minReaderVersion }) => minReaderVersion > FIRST_VERSION,
      );
      const rises = this.#requests.filter(({ logPosition }) => logPosition !== BASELINE_POSITION);
      this.#requests = [...baselines.map((marker) => ({ ...marker, leadershipTermId })), ...rises];
      this.#leadershipTermId = leadershipTermId;
    }
    let count = 0;
    for (let index = 0; index < this.#requests.length; index++) {
      const marker = this.#requests[index] as MinReaderMarkerFields;
      // A service repeats its request in each term, so requests of earlier terms are dropped.
      const isStale = marker.leadershipTermId !== leadershipTermId;
      // A baseline waits for the end of a rolling upgrade, because its marker stops the older members.
      const isDue = marker.logPosition !== BASELINE_POSITION || log.oldestAppVersion() >= marker.minReaderVersion;
      if (isStale || (isDue && log.append(marker))) {
        this.#requests.splice(index--, 1);
        count += isStale ? 0 : 1;
      }
    }
    return count;
  }
}
