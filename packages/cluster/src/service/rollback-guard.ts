// SPDX-License-Identifier: Apache-2.0
/**
 * Writes a service's `minReaderVersion` to the log as a version marker. Older code stops when it reads that marker. See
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
import type { LoadedSnapshot } from './service-snapshots.ts';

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
  /** The lowest `minReaderVersion` since startup. Its marker is appended once all members are upgraded. */
  #baseline = 0;
  /** The service version of the leader that appended the current log entry. */
  #leaderVersion: number;
  /** The last value of `service.minReaderVersion`, cached so that it is parsed only when it changes. */
  #declared: unknown;
  #hasFailed = false;
  #isInEntry = false;
  /**
   * The rises of `minReaderVersion` whose markers have not been applied yet, in ascending order. Followers track them
   * too, because they may become leader.
   */
  #pending: readonly VersionRise[] = [];
  /** The log position of the last rise that this service noticed, or of the snapshot that it loaded. */
  #noticedPosition = 0;
  /** The term in which this service requested the markers. The module drops the requests when that term ends. */
  #requestedTermId: number | undefined;
  /** The term of the last snapshot since the last rise. */
  #snapshotTermId: number | undefined;
  #snapshot: { readonly appVersion: number; readonly logPosition: number } | undefined;

  constructor(dependencies: GuardDependencies) {
    this.#dependencies = dependencies;
    this.#leaderVersion = dependencies.config.appVersion;
  }

  /** @throws AeronError CLUSTER_APP_VERSION if the snapshot has a pending marker that requires a newer version. */
  onSnapshotLoad({ appVersion, leaderVersion, pendingRises }: LoadedSnapshot): void {
    const { config, logger, state } = this.#dependencies;
    for (const rise of pendingRises) {
      requireReplayable(rise, config, logger);
    }
    this.#snapshot = { appVersion, logPosition: state.logPosition };
    this.#noticedPosition = state.logPosition;
    this.#leaderVersion = leaderVersion;
    this.#pending = pendingRises;
  }

  /**
   * Drops the rises that the leader does not track, because its build declares nothing or it never replayed them. A
   * leader requests its markers before it acknowledges a snapshot, so they precede the next snapshot of the same term.
   */
  onSnapshotRequest(): void {
    const { leadershipTermId } = this.#dependencies.state;
    if (this.#snapshotTermId === leadershipTermId && !this.#isLeader) {
      this.#pending = [];
    }
    this.#snapshotTermId = leadershipTermId;
  }

  snapshotEntries(): SnapshotEntry[] {
    const markers = this.#pending.map((rise): SnapshotEntry => ['MinReaderMarker', this.#marker(rise)]);
    const appVersion = this.#leaderVersion;
    return appVersion === this.#dependencies.config.appVersion
      ? markers
      : [...markers, ['LeaderVersion', { appVersion }]];
  }

  /**
   * Reports the initial `minReaderVersion` to the consensus module, and starts monitoring if `minReaderVersion` is a
   * function. Call it after `onStart`.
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

  /** Defers responses until the entry ends, because the service may respond first and then enable a feature flag. */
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
    const pendingVersion = this.#pending.at(-1)?.minReaderVersion ?? 0;
    if (minReaderVersion > Math.max(this.#version, pendingVersion) && link.hasExtendedProtocol) {
      const { logPosition } = state;
      this.#pending = [...this.#pending, { appVersion: config.appVersion, minReaderVersion, logPosition }];
      this.#noticedPosition = logPosition;
      this.#requestedTermId = undefined;
      this.#snapshotTermId = undefined;
    }
    const highestRise = this.#pending.at(-1);
    if (highestRise !== undefined && !config.acceptsChangedCode) {
      requireCapableLeader(this.#leaderVersion, highestRise, config);
    }
    if (minReaderVersion < this.#baseline) {
      this.#reportBaseline(minReaderVersion);
    }
    this.#version = minReaderVersion;
    this.#isInEntry = false;
    this.poll();
  }

  /** Handles any service's version marker. @throws AeronError CLUSTER_APP_VERSION if this service must stop. */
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
    if (this.#pending.length === 0) {
      if (marker.logPosition > this.#noticedPosition && link.hasExtendedProtocol && !config.acceptsChangedCode) {
        requireSameBuild(marker, config);
      }
    } else {
      this.#pending = this.#pending.filter((rise) => rise.minReaderVersion > marker.minReaderVersion);
      this.#updateHold();
      sessions.poll(clock.nanoTime()); // sends the responses now, because the next entry may block them again
    }
  }

  poll(): void {
    const { link, state } = this.#dependencies;
    if (this.#pending.length > 0 && this.#isLeader && this.#requestedTermId !== state.leadershipTermId) {
      this.#requestedTermId = state.leadershipTermId;
      for (const rise of this.#pending) {
        link.post(new MinReaderMarkerFlyweight(), this.#marker(rise));
      }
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
    this.#dependencies.link.hold.isBlocked = this.#isLeader && (this.#isInEntry || this.#pending.length > 0);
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
