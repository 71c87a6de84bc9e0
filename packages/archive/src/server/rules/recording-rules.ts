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

type StreamInfo = Pick<Image, 'joinPosition' | 'initialTermId' | 'termBufferLength' | 'mtuLength'>;

/** Maps each image field to the recording field that it must equal. */
const IMAGE_TO_RECORDING_FIELD: Readonly<Record<keyof StreamInfo, keyof RecordingDescriptor>> = {
  joinPosition: 'stopPosition',
  initialTermId: 'initialTermId',
  termBufferLength: 'termBufferLength',
  mtuLength: 'mtuLength',
};

/** Checks that the image can extend the recording. @throws ArchiveError ACTIVE_RECORDING or INVALID_EXTENSION. */
export function checkExtension(recording: RecordingDescriptor, image: StreamInfo): void {
  const { recordingId } = recording;
  if (recording.stopPosition === NULL_POSITION) {
    throw new ArchiveError('ACTIVE_RECORDING', `cannot extend active recording ${recordingId}`);
  }
  const differences = (Object.keys(IMAGE_TO_RECORDING_FIELD) as (keyof StreamInfo)[])
    .map((name) => ({ name, recorded: IMAGE_TO_RECORDING_FIELD[name] }))
    .filter(({ name, recorded: recordingField }) => image[name] !== recording[recordingField])
    .map(
      ({ name, recorded: recordingField }) =>
        `image.${name}=${image[name]} != rec.${recordingField}=${recording[recordingField]}`,
    );
  if (differences.length > 0) {
    const advice = 'Add the publication with the initial position, term length and MTU of the recording.';
    const text = `cannot extend recording ${recordingId} ${differences.join(', ')}. ${advice}`;
    throw new ArchiveError('INVALID_EXTENSION', text);
  }
}
