// SPDX-License-Identifier: Apache-2.0
/**
 * Puts a service's `minReaderVersion` into the log as a marker, and stops older code at that marker. See
 * docs/internals/recovery.md#rollback.
 */
import { type MinReaderMarkerFields, MinReaderMarkerFlyweight } from '@aeron/codecs/internal-cluster';
import type { Clock, ComponentLogger } from '@aeron/core/internal';
import {
  BASELINE_POSITION,
  declaredVersions,
  FIRST_VERSION,
  requireCapableLeader,
  requireReplayable,
  requireSameBuild,
  requireSnapshotOfReader,
  type SnapshotReader,
  type VersionRise,
} from '../config/snapshot-versions.ts';
import type { SnapshotEntry } from '../recordings/snapshot-format.ts';
import type { ServiceLogState } from '../state/service-log-state.ts';
import type { ClientSessions } from './client-sessions.ts';
import type { ClusteredService } from './clustered-service.ts';
import type { ModuleLink } from './module-link.ts';
import type { ServiceFailures } from './service-failures.ts';
import type { ServiceIoObserver } from './service-io-observer.ts';

interface GuardDependencies {
  readonly service: ClusteredService;
  readonly config: SnapshotReader & { readonly serviceId: number; readonly acceptsChangedCode: boolean };
  readonly state: ServiceLogState;
  readonly link: ModuleLink;
  readonly sessions: ClientSessions;
  readonly ioObserver: ServiceIoObserver;
  readonly failures: ServiceFailures;
  readonly clock: Clock;
  readonly logger: ComponentLogger;
}

export class RollbackGuard {
  readonly #dependencies: GuardDependencies;
  #version = 0;
  /** The lowest `minReaderVersion` since the start. The module appends its marker when all members are upgraded. */
  #baseline = 0;
  /** The version of the current leader. It is unknown after a snapshot is loaded, until the next term. */
  #leaderVersion = Number.POSITIVE_INFINITY;
  /** The last value of `service.minReaderVersion`, cached so that it is parsed only when it changes. */
  #declared: unknown;
  #hasFailed = false;
  #isInEntry = false;
  /**
   * A rise of `minReaderVersion` whose marker has not been applied yet. Followers track it too, because they may become
   * leader.
   */
  #pending: VersionRise | undefined;
  /** The term in which this service requested the marker. The module drops the request when that term ends. */
  #requestedTermId: number | undefined;
  #snapshot: { readonly appVersion: number; readonly logPosition: number } | undefined;

  constructor(dependencies: GuardDependencies) {
    this.#dependencies = dependencies;
  }

  /** @throws AeronError CLUSTER_APP_VERSION if the snapshot has a pending marker that excludes this version. */
  onSnapshotLoad(appVersion: number, pending: VersionRise | undefined): void {
    const { config, logger, state } = this.#dependencies;
    if (pending !== undefined) {
      requireReplayable(pending, config, logger);
    }
    this.#snapshot = { appVersion, logPosition: state.logPosition };
    this.#pending = pending;
  }

  snapshotEntries(): SnapshotEntry[] {
    return this.#pending === undefined ? [] : [['MinReaderMarker', this.#marker(this.#pending)]];
  }

  /**
   * Reports the baseline, and starts monitoring if `minReaderVersion` is a function. Call it after `onStart`.
   *
   * @throws AeronError INVALID_ARGUMENT if the version is invalid, so that the deployment fails.
   */
  start(): void {
    const { config, service, ioObserver } = this.#dependencies;
    this.#version = declaredVersions(config.appVersion, service).minReaderVersion;
    if (this.#version > FIRST_VERSION) {
      this.#reportBaseline(this.#version);
    }
    if (typeof service.minReaderVersion === 'function') {
      ioObserver.entryListener = this;
    }
  }

  onNewLeader(appVersion: number): void {
    this.#leaderVersion = appVersion;
  }

  /** Defers responses until the entry ends, because a service may respond before it enables a feature flag. */
  onEntry(): void {
    this.#isInEntry = this.#version < this.#dependencies.config.appVersion;
    this.#updateHold();
  }

  /** @throws AeronError CLUSTER_APP_VERSION if an older leader has ignored a feature flag. */
  onEntryEnd(): void {
    const { config, link, state } = this.#dependencies;
    const minReaderVersion = this.#currentVersion();
    // A pending marker also covers this entry, because the marker comes after this entry in the log. A Java module
    // can't append a marker.
    if (minReaderVersion > Math.max(this.#version, this.#pending?.minReaderVersion ?? 0) && link.hasExtendedProtocol) {
      const { logPosition } = this.#pending ?? state;
      this.#pending = { appVersion: config.appVersion, minReaderVersion, logPosition };
      this.#requestedTermId = undefined;
    }
    if (this.#pending !== undefined && !config.acceptsChangedCode) {
      requireCapableLeader(this.#leaderVersion, this.#pending, config);
    }
    if (minReaderVersion < this.#baseline) {
      this.#reportBaseline(minReaderVersion);
    }
    this.#version = minReaderVersion;
    this.#isInEntry = false;
    this.poll();
  }

  /** Applies the marker of any service. @throws AeronError CLUSTER_APP_VERSION if this service must not continue. */
  onMarker(marker: VersionRise & { readonly serviceId: number }): void {
    const { clock, config, link, logger, sessions } = this.#dependencies;
    requireReplayable(marker, config, logger);
    if (marker.logPosition === BASELINE_POSITION) {
      return;
    }
    if (this.#snapshot !== undefined) {
      requireSnapshotOfReader(this.#snapshot, marker, config);
    }
    if (marker.serviceId !== config.serviceId) {
      return;
    }
    if (this.#pending === undefined) {
      // A rise before the loaded snapshot was not replayed, so this service could not have noticed it.
      const wasReplayed = marker.logPosition > (this.#snapshot?.logPosition ?? 0);
      if (wasReplayed && link.hasExtendedProtocol && !config.acceptsChangedCode) {
        requireSameBuild(marker, config);
      }
    } else if (marker.minReaderVersion >= this.#pending.minReaderVersion) {
      this.#pending = undefined;
      this.#updateHold();
      sessions.poll(clock.nanoTime()); // sends the responses now, because the next entry may block them again
    }
  }

  poll(): void {
    const { link, state } = this.#dependencies;
    if (this.#pending !== undefined && this.#isLeader && this.#requestedTermId !== state.leadershipTermId) {
      this.#requestedTermId = state.leadershipTermId;
      link.post(new MinReaderMarkerFlyweight(), this.#marker(this.#pending));
    }
    this.#updateHold();
  }

  /** Whether this service is on the leader, and its module can append a marker. */
  get #isLeader(): boolean {
    const { link, state } = this.#dependencies;
    return state.role === 'LEADER' && link.hasExtendedProtocol;
  }

  #marker(rise: VersionRise): MinReaderMarkerFields {
    const { config, state } = this.#dependencies;
    return { ...rise, serviceId: config.serviceId, leadershipTermId: state.leadershipTermId, timestamp: 0 };
  }

  #reportBaseline(minReaderVersion: number): void {
    const { config, link } = this.#dependencies;
    this.#baseline = minReaderVersion;
    const baseline = { appVersion: config.appVersion, minReaderVersion, logPosition: BASELINE_POSITION };
    link.post(new MinReaderMarkerFlyweight(), this.#marker(baseline));
  }

  #updateHold(): void {
    this.#dependencies.link.hold.isBlocked = this.#isLeader && (this.#isInEntry || this.#pending !== undefined);
  }

  /**
   * Reads `minReaderVersion`. If that throws, it falls back to `appVersion`, because the error would otherwise stop all
   * members.
   */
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
