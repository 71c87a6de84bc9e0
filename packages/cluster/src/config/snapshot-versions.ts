// SPDX-License-Identifier: Apache-2.0
/**
 * Checks which versions of the user's service may load a snapshot. Only the version that writes a snapshot knows
 * whether older versions can read it, so it declares a `minReaderVersion`. This file is separate from `versions.ts`
 * because clients don't need it.
 */
import { formatVersion } from '@aeron/codecs/internal';
import {
  AeronError,
  type ComponentLogger,
  joinMessages,
  printable,
  requireSyncResult,
  withFields,
} from '@aeron/core/internal';
import { directorySettings } from './directory-settings.ts';

/**
 * Parses a user's version: a string like `1.0.1`, or Java Aeron's numeric form. @throws AeronError INVALID_ARGUMENT.
 */
export function parseVersion(name: string, version: unknown): number {
  const { appVersion } = directorySettings.rows;
  const parsed = typeof version === 'string' ? appVersion.parse(version) : appVersion.accept(version as number);
  if (parsed.problem !== undefined) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      `invalid version: ${name}=${printable(String(version))}: ${parsed.problem}`,
    );
  }
  return parsed.value;
}

/** The user's code that writes snapshots: a service or an extension. */
interface SnapshotWriter {
  readonly minReaderVersion?: string | (() => string) | undefined;
}

/** The versions that a snapshot records. */
export interface SnapshotVersions {
  /** The version that wrote the snapshot. */
  readonly appVersion: number;
  /** The oldest service version that can read the snapshot. */
  readonly minReaderVersion: number;
}

/** A log entry at which version `appVersion` raised its `minReaderVersion`. */
export interface MinReaderVersionChange extends SnapshotVersions {
  /** The log position at the end of the entry. */
  readonly logPosition: number;
}

/** The `logPosition` of a version marker that applies from the start of a release, instead of from a feature flag. */
export const BASELINE_POSITION = -1;
/** The default of `aeron.cluster.app.version`. No release is older, so it needs no version marker in the log. */
export const DEFAULT_APP_VERSION = 1;

/** The settings of a member that loads a snapshot. */
export interface ReaderVersionSettings {
  readonly appVersion: number;
  readonly acceptedSnapshotVersion?: number | undefined;
}

/**
 * Returns the versions for a snapshot of the owner's current state.
 *
 * @throws AeronError INVALID_ARGUMENT if the declaration is not a version, or is newer than `appVersion`.
 */
export function declaredVersions(appVersion: number, owner: SnapshotWriter | undefined): SnapshotVersions {
  const declared = owner?.minReaderVersion;
  if (declared === undefined) {
    return { appVersion, minReaderVersion: appVersion };
  }
  const version =
    typeof declared === 'function' ? requireSyncResult('minReaderVersion', declared.call(owner)) : declared;
  const minReaderVersion = parseVersion('minReaderVersion', version);
  if (minReaderVersion > appVersion) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      joinMessages([
        withFields`minReaderVersion is newer than the deployed service version: minReaderVersion=${formatVersion(minReaderVersion)}`,
        withFields`appVersion=${formatVersion(appVersion)}. Set aeron.cluster.app.version to the version of this release`,
      ]),
    );
  }
  return { appVersion, minReaderVersion };
}

/**
 * Rejects a snapshot that is too new, because older code may silently skip state that it does not know. A version
 * validator can't override this check: accepting newer peers does not imply being able to read their snapshots.
 *
 * @throws AeronError CLUSTER_APP_VERSION.
 */
export function requireReadableSnapshot(
  snapshot: SnapshotVersions,
  reader: ReaderVersionSettings,
  logger: ComponentLogger,
): void {
  const { appVersion, acceptedSnapshotVersion = 0 } = reader;
  if (snapshot.minReaderVersion <= appVersion) {
    return;
  }
  const writerVersion = formatVersion(snapshot.appVersion);
  const versions = withFields`snapshotVersion=${writerVersion} minReaderVersion=${formatVersion(snapshot.minReaderVersion)} appVersion=${formatVersion(appVersion)}`;
  if (snapshot.appVersion > acceptedSnapshotVersion) {
    throw new AeronError(
      'CLUSTER_APP_VERSION',
      joinMessages([
        withFields`the snapshot requires a newer version of the service: ${versions}. Start this member with version ${writerVersion} again.`,
        `If you have verified that the deployed service version reads the whole snapshot, set aeron.cluster.accept.snapshot.version=${writerVersion} instead`,
      ]),
    );
  }
  logger.log(
    'SNAPSHOT_VERSION_OVERRIDDEN',
    withFields`loading a snapshot of a newer service version, because aeron.cluster.accept.snapshot.version allows it: ${versions}. Keep that setting until the deployed version has taken two snapshots`,
  );
}

/** Throws CLUSTER_APP_VERSION if the log needs a newer service version, since a replay would give different results. */
export function requireReplayableLog(
  versionChange: MinReaderVersionChange,
  reader: ReaderVersionSettings,
  logger: ComponentLogger,
): void {
  const { appVersion, acceptedSnapshotVersion = 0 } = reader;
  if (versionChange.minReaderVersion <= appVersion) {
    return;
  }
  const writerVersion = formatVersion(versionChange.appVersion);
  const versions = withFields`writerVersion=${writerVersion} minReaderVersion=${formatVersion(versionChange.minReaderVersion)} appVersion=${formatVersion(appVersion)}`;
  const isBaseline = versionChange.logPosition === BASELINE_POSITION;
  const details = isBaseline ? versions : withFields`${versions} logPosition=${versionChange.logPosition}`;
  if (versionChange.appVersion > acceptedSnapshotVersion) {
    throw new AeronError(
      'CLUSTER_APP_VERSION',
      joinMessages([
        withFields`the log requires a newer version of the service: ${details}. Start this member with version ${writerVersion} again.`,
        isBaseline
          ? 'The minReaderVersion of that version does not allow a rollback to the deployed version.'
          : 'If you still want to roll back, first disable the feature flag that raised minReaderVersion, and take two snapshots with the newer version.',
        `If you have verified that the deployed service version produces the same results as the newer one, set aeron.cluster.accept.snapshot.version=${writerVersion} instead`,
      ]),
    );
  }
  logger.log(
    'SNAPSHOT_VERSION_OVERRIDDEN',
    withFields`replaying the log of a newer service version, because aeron.cluster.accept.snapshot.version allows it: ${details}. Keep that setting until the deployed version has taken two snapshots`,
  );
}

/**
 * Throws CLUSTER_APP_VERSION if the snapshot was taken at or after the log entry that raised `minReaderVersion`
 * (`versionChange`), but by a version older than that minimum. The state in such a snapshot may be wrong.
 */
export function requireCapableSnapshotWriter(
  snapshot: { readonly appVersion: number; readonly logPosition: number },
  versionChange: MinReaderVersionChange,
  { acceptedSnapshotVersion = 0 }: ReaderVersionSettings,
): void {
  const isAfterVersionChange = snapshot.logPosition >= versionChange.logPosition;
  const isWriterTooOld = snapshot.appVersion < versionChange.minReaderVersion;
  if (isAfterVersionChange && isWriterTooOld && versionChange.appVersion > acceptedSnapshotVersion) {
    const details = withFields`snapshotVersion=${formatVersion(snapshot.appVersion)} minReaderVersion=${formatVersion(versionChange.minReaderVersion)} logPosition=${versionChange.logPosition}`;
    throw new AeronError(
      'CLUSTER_APP_VERSION',
      withFields`an older version wrote the snapshot after a feature flag that requires a newer service version was turned on, so the state in the snapshot may be wrong: ${details}. Run "cluster-tool CLUSTER_DIR invalidate-latest-snapshot", and start this member again`,
    );
  }
}

/**
 * Rejects a version marker in the log that this service version wrote, but that the running service did not reproduce
 * by raising its `minReaderVersion`. The same build would have raised it, so this must be a different build with the
 * same version number.
 *
 * @throws AeronError CLUSTER_APP_VERSION.
 */
export function requireSameBuild(versionChange: MinReaderVersionChange, reader: ReaderVersionSettings): void {
  const { appVersion, acceptedSnapshotVersion = 0 } = reader;
  if (versionChange.appVersion === appVersion && versionChange.appVersion > acceptedSnapshotVersion) {
    const details = withFields`appVersion=${formatVersion(appVersion)} logPosition=${versionChange.logPosition}`;
    throw new AeronError(
      'CLUSTER_APP_VERSION',
      withFields`the deployed service is not the build that wrote the log, although both have the same version number. The original build raised minReaderVersion at this log entry, but the deployed build did not: ${details}. Start the newer build again. In a rollback, also reset aeron.cluster.app.version to the older version`,
    );
  }
}

/**
 * Rejects an increase of `minReaderVersion` that has no version marker in the log, if the following entries come from a
 * leader with an older version. That leader ignored the feature flag, so replaying its entries with this version would
 * change results that clients already received.
 *
 * @throws AeronError CLUSTER_APP_VERSION.
 */
export function requireLeaderNewEnough(
  leaderVersion: number,
  versionChange: MinReaderVersionChange,
  { acceptedSnapshotVersion = 0 }: ReaderVersionSettings,
): void {
  if (leaderVersion < versionChange.minReaderVersion && versionChange.appVersion > acceptedSnapshotVersion) {
    const version = formatVersion(leaderVersion);
    const details = withFields`leaderVersion=${version} minReaderVersion=${formatVersion(versionChange.minReaderVersion)} logPosition=${versionChange.logPosition}`;
    throw new AeronError(
      'CLUSTER_APP_VERSION',
      withFields`a log entry raised minReaderVersion above the leader's version by turning on a feature flag, so applying the log with the deployed version could change acknowledged results: ${details}. If version ${version} already has that feature flag, correct minReaderVersion. Otherwise start all members with version ${version}, take a snapshot, and then upgrade again. If version ${version} rejects a member's snapshot, run "cluster-tool CLUSTER_DIR invalidate-latest-snapshot" on that member`,
    );
  }
}
