// SPDX-License-Identifier: Apache-2.0
/**
 * Writes a service's `minReaderVersion` to the log as a version marker. Older code stops when it reads that marker. See
 * docs/internals/recovery.md#rollback.
 */
import { type MinReaderMarkerFields, MinReaderMarkerFlyweight } from '@aeron/codecs/internal-cluster';
import {
  BASELINE_POSITION,
  DEFAULT_APP_VERSION,
  declaredVersions,
  type MinReaderVersionChange,
  requireCapableSnapshotWriter,
  requireLeaderNewEnough,
  requireReplayableLog,
  requireSameBuild,
} from '../config/snapshot-versions.ts';
import type { SnapshotEntry } from '../recordings/snapshot-format.ts';
import type { ServiceFailures } from './service-failures.ts';
import type { SharedDependencies } from './shared-dependencies.ts';

interface GuardDependencies extends SharedDependencies {
  readonly failures: ServiceFailures;
}

export class RollbackGuard {
  readonly #dependencies: GuardDependencies;
  #minReaderVersion = 0;
  /** The lowest `minReaderVersion` since startup. Its marker is appended once all members are upgraded. */
  #baselineVersion = 0;
  /** The service version of the leader that appended the current log entry. */
  #leaderVersion: number;
  /** The last value of `service.minReaderVersion`, cached so that it is parsed only when it changes. */
  #lastDeclaredVersion: unknown;
  #hasVersionReadFailed = false;
  #isInEntry = false;
  /**
   * The changes of `minReaderVersion` whose markers have not been applied yet, in ascending order. Followers track them
   * too, because they may become leader.
   */
  #pendingChanges: readonly MinReaderVersionChange[] = [];
  /** The log position of the last change that this service noticed, or of the snapshot that it loaded. */
  #noticedPosition = 0;
  /** The term in which this service requested the markers. The module drops the requests when that term ends. */
  #requestedTermId: number | undefined;
  /** The term of the last snapshot since the last change. */
  #snapshotTermId: number | undefined;
  #snapshot: { readonly appVersion: number; readonly logPosition: number } | undefined;

  constructor(dependencies: GuardDependencies) {
    this.#dependencies = dependencies;
    this.#leaderVersion = dependencies.config.appVersion;
  }

  /** @throws AeronError CLUSTER_APP_VERSION if the snapshot has a pending marker that requires a newer version. */
  onSnapshotLoad(appVersion: number, leaderVersion: number, pendingChanges: readonly MinReaderVersionChange[]): void {
    const { config, logger, state } = this.#dependencies;
    for (const change of pendingChanges) {
      requireReplayableLog(change, config, logger);
    }
    this.#snapshot = { appVersion, logPosition: state.logPosition };
    this.#noticedPosition = state.logPosition;
    this.#leaderVersion = leaderVersion;
    this.#pendingChanges = pendingChanges;
  }

  /**
   * Drops the changes that the leader does not track, because its build declares nothing or it never replayed them. A
   * leader requests its markers before it acknowledges a snapshot, so they precede the next snapshot of the same term.
   */
  onSnapshotRequest(): void {
    const { leadershipTermId } = this.#dependencies.state;
    if (this.#snapshotTermId === leadershipTermId && !this.#canRequestMarker) {
      this.#pendingChanges = [];
    }
    this.#snapshotTermId = leadershipTermId;
  }

  snapshotEntries(): SnapshotEntry[] {
    const markers = this.#pendingChanges.map((change): SnapshotEntry => ['MinReaderMarker', this.#marker(change)]);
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
    this.#minReaderVersion = declaredVersions(config.appVersion, service).minReaderVersion;
    if (this.#minReaderVersion > DEFAULT_APP_VERSION) {
      this.#reportBaseline(this.#minReaderVersion);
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
    this.#isInEntry = this.#minReaderVersion < this.#dependencies.config.appVersion;
    this.#updateResponseHold();
  }

  /** @throws AeronError CLUSTER_APP_VERSION if an older leader has ignored a feature flag. */
  onEntryEnd(): void {
    const { config, link, state } = this.#dependencies;
    const minReaderVersion = this.#currentVersion();
    // A Java module can't append a marker.
    if (minReaderVersion > this.#minReaderVersion && link.hasExtendedProtocol) {
      const { logPosition } = state;
      this.#noticedPosition = logPosition;
      this.#snapshotTermId = undefined;
      // A pending marker also covers this entry, because the marker comes after this entry in the log.
      if (minReaderVersion > (this.#pendingChanges.at(-1)?.minReaderVersion ?? 0)) {
        this.#pendingChanges = [
          ...this.#pendingChanges,
          { appVersion: config.appVersion, minReaderVersion, logPosition },
        ];
        this.#requestedTermId = undefined;
      }
    }
    const highestChange = this.#pendingChanges.at(-1);
    if (highestChange !== undefined && !config.acceptsChangedCode) {
      requireLeaderNewEnough(this.#leaderVersion, highestChange, config);
    }
    if (minReaderVersion < this.#baselineVersion) {
      this.#reportBaseline(minReaderVersion);
    }
    this.#minReaderVersion = minReaderVersion;
    this.#isInEntry = false;
    this.poll();
  }

  /** Handles any service's version marker. @throws AeronError CLUSTER_APP_VERSION if this service must stop. */
  onMarker(marker: MinReaderVersionChange & { readonly serviceId: number }): void {
    const { clock, config, link, logger, sessions } = this.#dependencies;
    requireReplayableLog(marker, config, logger);
    if (marker.logPosition === BASELINE_POSITION) {
      return;
    }
    if (this.#snapshot !== undefined) {
      requireCapableSnapshotWriter(this.#snapshot, marker, config);
    }
    if (marker.serviceId !== config.serviceId) {
      return;
    }
    if (this.#pendingChanges.length === 0) {
      if (marker.logPosition > this.#noticedPosition && link.hasExtendedProtocol && !config.acceptsChangedCode) {
        requireSameBuild(marker, config);
      }
    } else {
      this.#pendingChanges = this.#pendingChanges.filter((change) => change.minReaderVersion > marker.minReaderVersion);
      this.#updateResponseHold();
      sessions.poll(clock.nanoTime()); // sends the responses now, because the next entry may block them again
    }
  }

  poll(): void {
    const { link, state } = this.#dependencies;
    if (this.#pendingChanges.length > 0 && this.#canRequestMarker && this.#requestedTermId !== state.leadershipTermId) {
      this.#requestedTermId = state.leadershipTermId;
      for (const change of this.#pendingChanges) {
        link.post(new MinReaderMarkerFlyweight(), this.#marker(change));
      }
    }
    this.#updateResponseHold();
  }

  /** Whether this service is on the leader, and its module can append a marker. */
  get #canRequestMarker(): boolean {
    const { link, state } = this.#dependencies;
    return state.role === 'LEADER' && link.hasExtendedProtocol;
  }

  #marker(change: MinReaderVersionChange): MinReaderMarkerFields {
    const { config, state } = this.#dependencies;
    return { ...change, serviceId: config.serviceId, leadershipTermId: state.leadershipTermId, timestamp: 0 };
  }

  #reportBaseline(minReaderVersion: number): void {
    const { config, link } = this.#dependencies;
    this.#baselineVersion = minReaderVersion;
    const baseline = { appVersion: config.appVersion, minReaderVersion, logPosition: BASELINE_POSITION };
    link.post(new MinReaderMarkerFlyweight(), this.#marker(baseline));
  }

  #updateResponseHold(): void {
    this.#dependencies.link.hold.isBlocked =
      this.#canRequestMarker && (this.#isInEntry || this.#pendingChanges.length > 0);
  }

  /** Reads `minReaderVersion`. If that throws, uses `appVersion`, as the error would otherwise stop all members. */
  #currentVersion(): number {
    const { config, failures, service } = this.#dependencies;
    try {
      const { minReaderVersion } = service;
      const declared = typeof minReaderVersion === 'function' ? minReaderVersion.call(service) : minReaderVersion;
      return declared === this.#lastDeclaredVersion && !this.#hasVersionReadFailed
        ? this.#minReaderVersion
        : this.#parse(declared);
    } catch (error) {
      if (!this.#hasVersionReadFailed) {
        this.#hasVersionReadFailed = true;
        failures.report('minReaderVersion', error);
      }
      return config.appVersion;
    }
  }

  #parse(declared: string | undefined): number {
    const owner = { minReaderVersion: () => declared as string };
    const { minReaderVersion } = declaredVersions(this.#dependencies.config.appVersion, owner);
    this.#lastDeclaredVersion = declared;
    this.#hasVersionReadFailed = false;
    return minReaderVersion;
  }
}
