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

/** The comparison may never have a result, for example if the other members have turned it off. */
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
  /** What the declaration returned last. It is parsed only when it changes. */
  #declared: unknown;
  #hasFailed = false;
  #isInEntry = false;
  /** The last rise. A leader sends no response until a majority has applied this entry, and so has recorded it. */
  #risePosition = 0;
  #deadlineNs: number | undefined;

  constructor(dependencies: GuardDependencies) {
    this.#dependencies = dependencies;
  }

  /** @throws AeronError CLUSTER_APP_VERSION if this version must not replay the log after this position. */
  checkReplay(startPosition: number): void {
    const { config, file, logger } = this.#dependencies;
    const rises = file.read().filter(({ logPosition }) => logPosition > startPosition);
    for (const rise of rises.sort((a, b) => b.appVersion - a.appVersion)) {
      requireReplayable(rise, config, logger);
    }
  }

  /**
   * Call it after `onStart`. Only a function can change with an entry, so no other service pays for the guard.
   *
   * @throws AeronError INVALID_ARGUMENT, because an invalid declaration must fail the deployment.
   */
  start(): void {
    const { config, service, tap } = this.#dependencies;
    this.#version = declaredVersions(config.appVersion, service).minReaderVersion;
    if (typeof service.minReaderVersion === 'function') {
      tap.entryListener = this;
    }
  }

  /** A service may respond first, and turn the feature flag on afterwards. So responses wait for the entry's end. */
  onEntry(): void {
    this.#isInEntry = this.#version < this.#dependencies.config.appVersion;
    this.#updateHold();
  }

  /** @throws AeronError FILE_ACCESS. The responses then stay blocked. */
  onEntryEnd(): void {
    const { config, file, link, state, tap } = this.#dependencies;
    const minReaderVersion = this.#currentVersion();
    if (minReaderVersion > this.#version) {
      file.add({ appVersion: config.appVersion, minReaderVersion, logPosition: state.logPosition });
      // A follower notes the position too, because it may become the leader before the others have got this far.
      if (link.hasExtendedProtocol && tap.digests !== undefined) {
        this.#risePosition = state.logPosition;
        tap.digests.post();
      }
    }
    this.#version = minReaderVersion;
    this.#isInEntry = false;
    this.#updateHold();
  }

  poll(nowNs: number): void {
    if (this.#risePosition === 0) {
      return;
    }
    const { link, logger, state } = this.#dependencies;
    this.#deadlineNs = state.role === 'LEADER' ? (this.#deadlineNs ?? nowNs + CONFIRMATION_TIMEOUT_NS) : undefined;
    const isConfirmed = link.hold.ackedPosition >= this.#risePosition;
    if (isConfirmed || (this.#deadlineNs !== undefined && nowNs >= this.#deadlineNs)) {
      if (!isConfirmed) {
        const details = withFields`minReaderVersion=${formatVersion(this.#version)} logPosition=${this.#risePosition}`;
        logger.log(
          'WEAK_DURABILITY',
          withFields`no majority acknowledged storing the new minReaderVersion: ${details}. Take a snapshot before any rollback`,
        );
      }
      this.#risePosition = 0;
      this.#deadlineNs = undefined;
    }
    this.#updateHold();
  }

  #updateHold(): void {
    const { link, state } = this.#dependencies;
    link.hold.isBlocked = state.role === 'LEADER' && (this.#isInEntry || this.#risePosition > 0);
  }

  /** A declaration that fails counts as the own version. An exception would stop all members at the same entry. */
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
