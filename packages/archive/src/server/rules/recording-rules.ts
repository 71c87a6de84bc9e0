// SPDX-License-Identifier: Apache-2.0
/** Checks the recording ids in a request, and whether a stream can extend a recording. Pure functions. */

import type { Image } from '@aeron/client';
import { ArchiveError } from '../../common/archive-error.ts';
import type { Catalog } from '../../storage/catalog.ts';
import { NULL_POSITION, type RecordingDescriptor } from '../../storage/recording-descriptor.ts';

/** @throws ArchiveError UNKNOWN_RECORDING for an id beyond 2^53, which no recording has. */
export function checkRecordingIdRange(recordingId: number | bigint): number {
  if (typeof recordingId === 'bigint') {
    throw new ArchiveError('UNKNOWN_RECORDING', `unknown recording id: ${recordingId}`);
  }
  return recordingId;
}

/** @throws ArchiveError UNKNOWN_RECORDING. */
export function requireRecording(catalog: Pick<Catalog, 'find'>, recordingId: number | bigint): RecordingDescriptor {
  const recording = catalog.find(Number(recordingId));
  if (recording === undefined) {
    throw new ArchiveError('UNKNOWN_RECORDING', `unknown recording id: ${recordingId}`);
  }
  return recording;
}

/** The fields of an image that must match the recording. It must join at the recording's stop position. */
const STREAM_FIELDS = ['joinPosition', 'initialTermId', 'termBufferLength', 'mtuLength'] as const;
type StreamInfo = Pick<Image, (typeof STREAM_FIELDS)[number]>;

/** Checks that the image can extend the recording. @throws ArchiveError ACTIVE_RECORDING or INVALID_EXTENSION. */
export function checkExtension(recording: RecordingDescriptor, image: StreamInfo): void {
  const { recordingId } = recording;
  if (recording.stopPosition === NULL_POSITION) {
    throw new ArchiveError('ACTIVE_RECORDING', `cannot extend active recording ${recordingId}`);
  }
  const differences = STREAM_FIELDS.flatMap((name) => {
    const field = name === 'joinPosition' ? 'stopPosition' : name;
    return image[name] === recording[field] ? [] : `image.${name}=${image[name]} != rec.${field}=${recording[field]}`;
  });
  if (differences.length > 0) {
    const advice = 'Add the publication with the initial position, term length and MTU of the recording.';
    const text = `cannot extend recording ${recordingId} ${differences.join(', ')}. ${advice}`;
    throw new ArchiveError('INVALID_EXTENSION', text);
  }
}
