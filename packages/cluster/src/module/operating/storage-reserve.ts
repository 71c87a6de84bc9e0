// SPDX-License-Identifier: Apache-2.0
/**
 * Members store the same log, so their disks fill up together. A leader stops appending before that. The space that is
 * left is for elections, and for the snapshot that lets the log be purged. A service with typed calls goes on for
 * longer, because it can tell the calls that free space from those that need it. See ADR 237.
 */
import { AeronError } from '@aeron/core/internal';
import { serviceFilesRoot } from '../../files/service-file-list.ts';
import type { ModuleDependencies } from '../base/module-dependencies.ts';

const CHECK_INTERVAL_NS = 100_000_000;
/** The member warns when the free space is less than this many reserves. */
const WARNING_FACTOR = 2;
/** With less than this share of the reserve, no service gets messages. */
const FLOOR_SHARE = 1 / 4;

export class StorageReserve {
  /** Whether the free space is less than twice the reserve. */
  isNear = false;
  isReached = false;
  /**
   * While true, a leader reads no ingress, and appends no timers. Otherwise the service screens each message if the
   * reserve is reached.
   */
  isClosed = false;
  readonly #dependencies: ModuleDependencies;
  #checkAtNs = Number.NEGATIVE_INFINITY;

  readonly #trySnapshot: () => boolean;
  #wantsSnapshot = false;

  /** @param trySnapshot returns false if the member does not lead, or is busy. */
  constructor(dependencies: ModuleDependencies, trySnapshot: () => boolean) {
    this.#trySnapshot = trySnapshot;
    this.#dependencies = dependencies;
  }

  /** @param canScreen whether the service can decide about each message before it enters the log. */
  poll(nowNs: number, canScreen: () => boolean): void {
    const { config, platform, onError, notice } = this.#dependencies;
    if (config.storageReserveLength === 0 || nowNs < this.#checkAtNs) {
      return;
    }
    this.#checkAtNs = nowNs + CHECK_INTERVAL_NS;
    const filesRoot = serviceFilesRoot(config.servicesDirectoryName);
    const usableSpace = Math.min(
      platform.files.usableSpace(config.storageDirectoryName ?? config.clusterDirectoryName),
      platform.files.kind(filesRoot) === 'none' ? Number.POSITIVE_INFINITY : platform.files.usableSpace(filesRoot),
    );
    const isReached = usableSpace < config.storageReserveLength;
    const isNear = usableSpace < WARNING_FACTOR * config.storageReserveLength;
    const isClosed = isReached && (usableSpace < FLOOR_SHARE * config.storageReserveLength || !canScreen());
    if ((isClosed && !this.isClosed) || (isReached && !this.isReached) || (isNear && !this.isNear)) {
      const effect = isClosed ? 'takes no messages' : 'refuses commands that need space';
      const problem = isReached
        ? `the disk is nearly full, so this member ${effect} while it leads`
        : 'the disk is filling up';
      const facts = `usableSpace=${usableSpace} aeron.cluster.storage.reserve=${config.storageReserveLength}`;
      onError(new AeronError('STORAGE_SPACE', `${problem}: ${facts}`, { category: isReached ? 'ERROR' : 'WARN' }));
      // Retention can delete only the log before a snapshot.
      this.#wantsSnapshot = config.retentionSnapshotCount > 0;
    } else if (this.isReached && !isReached) {
      notice(`member ${config.clusterMemberId} has disk space again: usableSpace=${usableSpace}`);
    }
    this.isReached = isReached;
    this.isClosed = isClosed;
    this.isNear = isNear;
    this.#wantsSnapshot &&= isNear && !this.#trySnapshot();
  }
}
