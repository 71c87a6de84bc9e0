// SPDX-License-Identifier: Apache-2.0
/** Reads the frames of one recording from its segment files, in order or from any position. */
import type { OpenFile } from '@aeron/core/internal';
import { type RecordingGeometry, segmentBasePosition, segmentFileName } from './segment-files.ts';
import type { SegmentStore } from './segment-store.ts';

export class SegmentReader {
  readonly #store: SegmentStore;
  readonly #geometry: RecordingGeometry;
  #file: OpenFile | undefined;
  #basePosition = 0;

  constructor(store: SegmentStore, geometry: RecordingGeometry) {
    this.#store = store;
    this.#geometry = geometry;
  }

  /** Name of the segment that holds `position`, whether it exists or not. */
  nameOf(position: number): string {
    return segmentFileName(this.#geometry.recordingId, segmentBasePosition(this.#geometry, position));
  }

  /** Opens the segment that holds `position`. @returns false if it does not exist. */
  open(position: number): boolean {
    const basePosition = segmentBasePosition(this.#geometry, position);
    if (this.#file !== undefined && basePosition === this.#basePosition) {
      return true;
    }
    if (!this.#store.has(this.#geometry.recordingId, basePosition)) {
      return false;
    }
    this.close();
    this.#file = this.#store.open(this.#geometry.recordingId, basePosition, 'read');
    this.#basePosition = basePosition;
    return true;
  }

  /**
   * Stream position of the next part of the open segment that was never written, at or after `position`; of the end of
   * the segment if there is none. Undefined if the file system does not tell.
   */
  nextHole(position: number): number | undefined {
    const offset = this.#file?.nextHole(position - this.#basePosition);
    return offset === undefined ? undefined : this.#basePosition + offset;
  }

  /**
   * Reads from the open segment, which must hold `position`.
   *
   * @returns bytes read; fewer than `length` at the end of the segment.
   */
  read(position: number, target: Uint8Array, targetOffset: number, length: number): number {
    return this.#file?.read(position - this.#basePosition, target, targetOffset, length) ?? 0;
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }
}
