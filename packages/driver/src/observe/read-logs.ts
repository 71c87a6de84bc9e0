// SPDX-License-Identifier: Apache-2.0
/** Reads stream details from the metadata of log buffers, because the counters do not include them. */
import {
  IMAGES_DIRECTORY,
  LOG_METADATA_BLOCK_LENGTH,
  LOG_METADATA_INITIAL_TERM_ID_OFFSET,
  LOG_METADATA_MAX_WINDOW_LENGTH_OFFSET,
  LOG_METADATA_MTU_LENGTH_OFFSET,
  LOG_METADATA_RECEIVER_WINDOW_LENGTH_OFFSET,
  LOG_METADATA_TERM_LENGTH_OFFSET,
  PUBLICATIONS_DIRECTORY,
  producerPosition,
} from '@aeron/codecs/internal';
import type { AtomicBuffer, Files } from '@aeron/core/internal';
import type { PublicationState } from './driver-state.ts';
import { ifReadable, readFileRange, withFile } from './file-copies.ts';

/** Reading a log buffer costs a few system calls per sample, so only this many of the busiest publications are read. */
const MAX_PUBLICATIONS_TO_READ = 128;

/** The lengths in an image's log metadata. A length is 0 if the driver does not store it there. */
export interface ImageLengths {
  /** The length to which the receiver window can grow. */
  readonly receiverWindowLength: number;
  readonly termLength: number;
  readonly mtuLength: number;
}

/**
 * Reads the exact positions of publications. A driver copies the positions to its counters only once a second, which
 * hides the back pressure of a fast stream.
 */
export function readPublisherPositions(
  files: Files,
  directory: string,
  publications: readonly PublicationState[],
): Map<number, number> {
  const busiest = publications.toSorted((a, b) => b.position.rate - a.position.rate).slice(0, MAX_PUBLICATIONS_TO_READ);
  return new Map(
    busiest.map(({ id }) => [
      id,
      readMetadata(files, `${directory}/${PUBLICATIONS_DIRECTORY}/${id}.logbuffer`, (metadata) =>
        producerPosition(
          metadata,
          metadata.getInt32(LOG_METADATA_TERM_LENGTH_OFFSET),
          metadata.getInt32(LOG_METADATA_INITIAL_TERM_ID_OFFSET),
        ),
      ) ?? 0,
    ]),
  );
}

export function readImageLengths(files: Files, directory: string, id: number): ImageLengths | undefined {
  return readMetadata(files, `${directory}/${IMAGES_DIRECTORY}/${id}.logbuffer`, (metadata) => ({
    receiverWindowLength:
      metadata.getInt32(LOG_METADATA_MAX_WINDOW_LENGTH_OFFSET) ||
      metadata.getInt32(LOG_METADATA_RECEIVER_WINDOW_LENGTH_OFFSET),
    termLength: metadata.getInt32(LOG_METADATA_TERM_LENGTH_OFFSET),
    mtuLength: metadata.getInt32(LOG_METADATA_MTU_LENGTH_OFFSET),
  }));
}

function readMetadata<T>(files: Files, path: string, read: (metadata: AtomicBuffer) => T): T | undefined {
  return ifReadable(() =>
    withFile(files, path, (file) =>
      read(readFileRange(file, file.length() - LOG_METADATA_BLOCK_LENGTH, LOG_METADATA_BLOCK_LENGTH)),
    ),
  );
}
