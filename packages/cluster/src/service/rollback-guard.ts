// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps older code from replaying the entries that were applied after a feature flag raised `minReaderVersion`. See
 * docs/internals/recovery.md#rollback.
 */
import { formatVersion } from '@aeron/codecs/internal';
import { type ComponentLogger, withFields } from '@aeron/core/internal';
import { declaredVersions, requireReplayable, type SnapshotReader } from '../config/snapshot-versions.ts';
import type { MinReaderFile } from '../files/min-reader-file.ts';
import type { ServiceLogState } from '../state/service-log-state.ts';
import type { ClusteredService } from './clustered-service.ts';
import type { ModuleLink } from './module-link.ts';
import type { ServiceFailures } from './service-failures.ts';
import type { ServiceIoObserver } from './service-io-observer.ts';

/** Timeout for a majority to confirm a version increase. They never do if their divergence check is disabled. */
const CONFIRMATION_TIMEOUT_NS = 10e9;

interface GuardDependencies {
  readonly service: ClusteredService;
  readonly config: SnapshotReader;
  readonly file: MinReaderFile;
  readonly state: ServiceLogState;
  readonly link: ModuleLink;
  readonly tap: ServiceIoObserver;
  readonly failures: ServiceFailures;
  readonly logger: ComponentLogger;
}

export class RollbackGuard {
  readonly #dependencies: GuardDependencies;
  #version = 0;
  /** The last value of `service.minReaderVersion`, cached so that it is parsed only when it changes. */
  #declared: unknown;
  #hasFailed = false;
  #isInEntry = false;
  /** The entry that last raised the version. A leader defers responses until a majority has applied and stored it. */
  #increasePosition = 0;
  #deadlineNs: number | undefined;

  constructor(dependencies: GuardDependencies) {
    this.#dependencies = dependencies;
  }

  /** @throws AeronError CLUSTER_APP_VERSION if this version must not replay the log after this position. */
  checkReplay(startPosition: number): void {
    const { config, file, logger } = this.#dependencies;
    const increases = file.read().filter(({ logPosition }) => logPosition > startPosition);
    for (const increase of increases.sort((a, b) => b.appVersion - a.appVersion)) {
      requireReplayable(increase, config, logger);
    }
  }

  /**
   * Starts monitoring if `minReaderVersion` is a function. Call it after `onStart`.
   *
   * @throws AeronError INVALID_ARGUMENT if the version is invalid, so that the deployment fails.
   */
  start(): void {
    const { config, service, tap } = this.#dependencies;
    this.#version = declaredVersions(config.appVersion, service).minReaderVersion;
    if (typeof service.minReaderVersion === 'function') {
      tap.entryListener = this;
    }
  }

  /** Defers responses until the entry ends, because a service may respond before it enables a feature flag. */
  onEntry(): void {
    this.#isInEntry = this.#version < this.#dependencies.config.appVersion;
    this.#updateHold();
  }

  /** Persists a version increase. @throws AeronError FILE_ACCESS, in which case responses stay blocked. */
  onEntryEnd(): void {
    const { config, file, link, state, tap } = this.#dependencies;
    const minReaderVersion = this.#currentVersion();
    if (minReaderVersion > this.#version) {
      file.add({ appVersion: config.appVersion, minReaderVersion, logPosition: state.logPosition });
      // Followers track the position too, because they may become leader before a majority has reached it.
      if (link.hasExtendedProtocol && tap.digests !== undefined) {
        this.#increasePosition = state.logPosition;
        tap.digests.post();
      }
    }
    this.#version = minReaderVersion;
    this.#isInEntry = false;
    this.#updateHold();
  }

  poll(nowNs: number): void {
    if (this.#increasePosition === 0) {
      return;
    }
    const { link, logger, state } = this.#dependencies;
    this.#deadlineNs = state.role === 'LEADER' ? (this.#deadlineNs ?? nowNs + CONFIRMATION_TIMEOUT_NS) : undefined;
    const isConfirmed = link.hold.ackedPosition >= this.#increasePosition;
    if (isConfirmed || (this.#deadlineNs !== undefined && nowNs >= this.#deadlineNs)) {
      if (!isConfirmed) {
        const details = withFields`minReaderVersion=${formatVersion(this.#version)} logPosition=${this.#increasePosition}`;
        logger.log(
          'WEAK_DURABILITY',
          withFields`no majority acknowledged storing the new minReaderVersion: ${details}. Take a snapshot before any rollback`,
        );
      }
      this.#increasePosition = 0;
      this.#deadlineNs = undefined;
    }
    this.#updateHold();
  }

  #updateHold(): void {
    const { link, state } = this.#dependencies;
    link.hold.isBlocked = state.role === 'LEADER' && (this.#isInEntry || this.#increasePosition > 0);
  }

  /** Reads `minReaderVersion`. Falls back to `appVersion` on an error, which would otherwise stop all members. */
  #currentVersion(): number {
    const { config, failures, service } = this.#dependencies;
    try {
      const { minReaderVersion } = service;
      const declared = typeof minReaderVersion === 'function' ? minReaderVersion.call(service) : minReaderVersion;
      return declared === this.#declared && !this.#hasFailed ? this.#version : this.#parse(declared);
    } catch (error) {
      if (!this.#hasFailed) {
        this.#hasFailed = true;
        failures.report('minReaderVersion', error);
      }
      return config.appVersion;
    }
  }

  #parse(declared: string | undefined): number {
    const owner = { minReaderVersion: () => declared as string };
    const { minReaderVersion } = declaredVersions(this.#dependencies.config.appVersion, owner);
    this.#declared = declared;
    this.#hasFailed = false;
    return minReaderVersion;
  }
}
