// SPDX-License-Identifier: Apache-2.0
/**
 * Members store the same log, so their disks fill up together. A leader stops appending before that. The space that is
 * left is for elections, and for the snapshot that lets the log be purged.
 */
import { AeronError } from '@aeron/core/internal';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

const CHECK_INTERVAL_NS = 100_000_000;
/** The member warns when the free space is less than this many reserves. */
const WARNING_FACTOR = 2;

export class StorageReserve {
  /** While true, a leader appends no messages and no timers. */
  isReached = false;
  readonly #dependencies: ModuleDependencies;
  #checkAtNs = Number.NEGATIVE_INFINITY;

  readonly #trySnapshot: () => boolean;
  #isNear = false;
  #wantsSnapshot = false;

  /** @param trySnapshot returns false if the member does not lead, or is busy. */
  constructor(dependencies: ModuleDependencies, trySnapshot: () => boolean) {
    this.#trySnapshot = trySnapshot;
    this.#dependencies = dependencies;
  }

  poll(nowNs: number): void {
    const { config, platform, onError, notice } = this.#dependencies;
    if (config.storageReserveLength === 0 || nowNs < this.#checkAtNs) {
      return;
    }
    this.#checkAtNs = nowNs + CHECK_INTERVAL_NS;
    const usableSpace = platform.files.usableSpace(config.storageDirectoryName ?? config.clusterDirectoryName);
    const isReached = usableSpace < config.storageReserveLength;
    const isNear = usableSpace < WARNING_FACTOR * config.storageReserveLength;
    if ((isReached && !this.isReached) || (isNear && !this.#isNear)) {
      const problem = isReached
        ? 'the disk is nearly full, so this member takes no messages while it leads'
        : 'the disk is filling up';
      const facts = `usableSpace=${usableSpace} aeron.cluster.storage.reserve=${config.storageReserveLength}`;
      onError(new AeronError('STORAGE_SPACE', `${problem}: ${facts}`, { category: isReached ? 'ERROR' : 'WARN' }));
      // Retention can delete only the log before a snapshot.
      this.#wantsSnapshot = config.retentionSnapshotCount > 0;
    } else if (this.isReached && !isReached) {
      notice(`member ${config.clusterMemberId} has disk space again: usableSpace=${usableSpace}`);
    }
    this.isReached = isReached;
    this.#isNear = isNear;
    this.#wantsSnapshot &&= isNear && !this.#trySnapshot();
  }
}
