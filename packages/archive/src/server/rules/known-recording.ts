// SPDX-License-Identifier: Apache-2.0
import { ArchiveError } from '../../errors/archive-error.ts';
import type { Catalog } from '../../storage/catalog.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';

/** @throws ArchiveError UNKNOWN_RECORDING for an id beyond 2^53, which no recording has. */
export function possibleId(recordingId: number | bigint): number {
  if (typeof recordingId === 'bigint') {
    throw new ArchiveError('UNKNOWN_RECORDING', `unknown recording id: ${recordingId}`);
  }
  return recordingId;
}

/** @throws ArchiveError UNKNOWN_RECORDING. */
export function knownRecording(catalog: Pick<Catalog, 'find'>, recordingId: number | bigint): RecordingDescriptor {
  const recording = catalog.find(Number(recordingId));
  if (recording === undefined) {
    throw new ArchiveError('UNKNOWN_RECORDING', `unknown recording id: ${recordingId}`);
  }
  return recording;
}
