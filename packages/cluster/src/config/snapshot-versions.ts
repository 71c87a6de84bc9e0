// SPDX-License-Identifier: Apache-2.0
/** Which versions of a snapshot the user's code may load. Unlike `versions.ts`, no client needs this. */
import { formatVersion } from '@aeron/codecs/internal';
import { AeronError, joinMessages, printable, withFields } from '@aeron/core/internal';
import { directorySettings } from './directory-settings.ts';

/**
 * Reads a version that the user's code has given, as `1.0.1` or as Java Aeron's number.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function versionOf(name: string, given: unknown): number {
  const { appVersion } = directorySettings.rows;
  const parsed = typeof given === 'string' ? appVersion.parse(given) : appVersion.accept(given as number);
  if (parsed.problem !== undefined) {
    throw new AeronError('INVALID_ARGUMENT', `invalid version: ${name}=${printable(String(given))}: ${parsed.problem}`);
  }
  return parsed.value;
}

/** The user's code that loads snapshots: a service or an extension. */
interface SnapshotReader {
  readonly readsSnapshotsUpTo?: string | undefined;
}

/**
 * Returns the newest version whose snapshots this code reads. A validator has no say in this. It must accept newer
 * peers for a rolling restart, which does not mean that the code understands their snapshots.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function newestReadableVersion(appVersion: number, { readsSnapshotsUpTo }: SnapshotReader): number {
  return readsSnapshotsUpTo === undefined
    ? appVersion
    : Math.max(appVersion, versionOf('readsSnapshotsUpTo', readsSnapshotsUpTo));
}

/**
 * Refuses a snapshot that is too new. Older code may skip what it does not know, and would then run without that state.
 *
 * @throws AeronError CLUSTER_APP_VERSION.
 */
export function requireReadable(snapshotVersion: number, appVersion: number, newestReadable: number): void {
  if (snapshotVersion > newestReadable) {
    const found = formatVersion(snapshotVersion);
    throw new AeronError(
      'CLUSTER_APP_VERSION',
      joinMessages([
        withFields`the snapshot is of a newer version, so this code could lose a part of the state: snapshotVersion=${found}`,
        withFields`appVersion=${formatVersion(appVersion)}. Start this member with version ${found} again.`,
        `Only if this code reads all that version ${found} writes, give it readsSnapshotsUpTo: '${found}' instead`,
      ]),
    );
  }
}
