// SPDX-License-Identifier: Apache-2.0
/**
 * An image that the archive does not record at the moment: it is new, beyond a limit, or its recording has failed.
 * See docs/internals/archive.md#requests-that-hold.
 */
import type { Image } from '@aeron/client';
import { ControlledAction } from '@aeron/client/low-level';
import { DATA_HEADER_BEGIN_FLAG, DRIVER_COUNTERS } from '@aeron/codecs/internal';
import { Backoff, type CountersReader, NULL_COUNTER_ID } from '@aeron/core/internal';

const RETRY_INTERVAL_NS = 1e9;
const MAX_BACKOFF_NS = 60e9;

export class UnrecordedImage {
  readonly image: Image;
  state: 'NEW' | 'OVER_LIMIT' | 'FAILED' | 'DUPLICATE' = 'NEW';
  /** The position from which data is not stored. Undefined while the image is new. */
  missingFrom: number | undefined;
  /** Whether its messages are dropped, so that the other subscribers are not stalled. */
  isSkipped = false;
  /** When the image is looked at again. */
  nextCheckNs = Number.NEGATIVE_INFINITY;
  /** No recording starts before this time, because each failed one leaves an entry in the catalog. */
  notBeforeNs = Number.NEGATIVE_INFINITY;
  readonly #backoffNs = new Backoff(RETRY_INTERVAL_NS, MAX_BACKOFF_NS);

  constructor(image: Image) {
    this.image = image;
  }

  /** All images are checked in the same duty cycle, so that they share one search of the counters. */
  checkLater(nowNs: number): void {
    this.nextCheckNs = (Math.floor(nowNs / RETRY_INTERVAL_NS) + 1) * RETRY_INTERVAL_NS;
  }

  /** @param stopPosition the end of what is stored. */
  onFailed(nowNs: number, stopPosition: number): void {
    if (stopPosition > (this.missingFrom ?? 0)) {
      this.#backoffNs.reset();
    }
    this.state = 'FAILED';
    this.missingFrom = stopPosition;
    this.isSkipped = false;
    this.notBeforeNs = nowNs + this.#backoffNs.next();
    this.nextCheckNs = nowNs;
  }

  /** @returns the number of bytes that were dropped. */
  skip(): number {
    return this.isSkipped ? this.image.blockPoll(() => undefined, this.image.termBufferLength) : 0;
  }

  /** Drops the rest of a message whose start is gone, so that it counts as a gap. @returns the position after it. */
  skipToMessage(): number {
    const { image } = this;
    image.controlledPoll(
      (_buffer, _offset, _length, { flags }) =>
        flags & DATA_HEADER_BEGIN_FLAG ? ControlledAction.ABORT : ControlledAction.CONTINUE,
      image.termBufferLength,
    );
    return image.position;
  }
}

/** Counts the subscribers of each log in the media driver, by the correlation id of its images. */
export function countSubscribers(counters: CountersReader): Map<bigint, number> {
  const counts = new Map<bigint, number>();
  for (let id = counters.nextAllocated(0); id !== NULL_COUNTER_ID; id = counters.nextAllocated(id + 1)) {
    if (counters.getCounterTypeId(id) === DRIVER_COUNTERS.SUBSCRIBER_POSITION.typeId) {
      const imageId = counters.getCounterReferenceIdBigInt(id);
      counts.set(imageId, (counts.get(imageId) ?? 0) + 1);
    }
  }
  return counts;
}
