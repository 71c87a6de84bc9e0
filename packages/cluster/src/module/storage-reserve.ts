// SPDX-License-Identifier: Apache-2.0
/**
 * Members store the same log, so their disks fill up together. A leader stops its intake before that. The space that is left is for elections, and for the snapshot
 * that lets the log be purged.
 */
import { AeronError } from '@aeron/core/internal';
import type { ModuleServices } from './module-services.ts';

const CHECK_INTERVAL_NS = 100_000_000;

export class StorageReserve {
  /** While true, a leader appends no messages and no timers. */
  isReached = false;
  readonly #services: ModuleServices;
  #checkAtNs = Number.NEGATIVE_INFINITY;

  constructor(services: ModuleServices) {
    this.#services = services;
  }

  poll(nowNs: number): void {
    const { config, platform, onError, notice } = this.#services;
    if (config.storageReserveLength === 0 || nowNs < this.#checkAtNs) {
      return;
    }
    this.#checkAtNs = nowNs + CHECK_INTERVAL_NS;
    const usableSpace = platform.files.usableSpace(config.clusterDirectoryName);
    const wasReached = this.isReached;
    this.isReached = usableSpace < config.storageReserveLength;
    if (this.isReached && !wasReached) {
      const facts = `usableSpace=${usableSpace} aeron.cluster.storage.reserve=${config.storageReserveLength}`;
      onError(
        new AeronError(
          'STORAGE_SPACE',
          `the disk is nearly full, so this member takes no messages while it leads: ${facts}`,
        ),
      );
    } else if (wasReached && !this.isReached) {
      notice(`member ${config.clusterMemberId} has disk space again: usableSpace=${usableSpace}`);
    }
  }
}
