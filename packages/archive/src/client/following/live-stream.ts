// SPDX-License-Identifier: Apache-2.0
/** The subscription to the live stream of a recording. */
import type { Aeron, Image, Subscription } from '@aeron/client';
import { addSubscription, type PendingResource } from '@aeron/client/internal';
import type { Clock } from '@aeron/core/internal';
import type { RecordingDescriptor } from '../recording-descriptor.ts';

export class LiveStream {
  readonly #clock: Clock;
  readonly #pending: PendingResource<Subscription>;

  constructor(aeron: Aeron, clock: Clock, channel: string, streamId: number) {
    this.#clock = clock;
    this.#pending = addSubscription(aeron, channel, streamId);
  }

  /**
   * The image of the publication that was recorded. Positions of another publication mean nothing for the recording: it
   * is recognised by its initial term id, which is random, and kept when a publication continues a recording.
   *
   * @throws RegistrationError if the media driver refuses the channel.
   */
  findImage({ initialTermId, termBufferLength }: RecordingDescriptor): Image | undefined {
    const subscription = this.#pending.poll(this.#clock.nanoTime());
    return subscription?.images.find(
      (image) =>
        !image.isEndOfStream && image.initialTermId === initialTermId && image.termBufferLength === termBufferLength,
    );
  }

  close(): void {
    this.#pending.cancel();
  }
}
