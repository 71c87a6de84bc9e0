// SPDX-License-Identifier: Apache-2.0
/** Splices a replay image and a live image into one stream. Each read continues where the last one ended. */
import type { Image } from '@aeron/client';
import {
  ControlledAction,
  type ControlledFragmentHandler,
  ImageControlledFragmentAssembler,
} from '@aeron/client/low-level';
import { type Fingerprint, hashOfPayload, RunningFingerprint } from './fingerprint.ts';

const MAX_SKIPPED_PER_POLL = 100;
const skipFragment = (): void => undefined;

/** Skips up to `MAX_SKIPPED_PER_POLL` fragments before `position`. @returns whether the image reached `position`. */
export function skipTo(image: Image, position: number): boolean {
  if (image.position < position) {
    image.boundedPoll(skipFragment, position, MAX_SKIPPED_PER_POLL);
  }
  return image.position >= position;
}

export class SplicedStream {
  /** The end position of the last read; negative before the first position is known. */
  position: number;
  /** A fingerprint of the messages before `position`, which identifies the data that was read. */
  readonly fingerprint: RunningFingerprint;
  /** The stream id of the recording. It is known before the first image. */
  streamId = 0;
  replay: Image | undefined;
  live: Image | undefined;

  constructor(position: number, fingerprint?: Fingerprint) {
    this.position = position;
    this.fingerprint = new RunningFingerprint(fingerprint);
  }

  /** Whether the live image is exactly at `position`, so that reading can switch to it. */
  get hasReachedLive(): boolean {
    return this.live !== undefined && this.live.position === this.position;
  }

  /** Whether messages come from the live stream. */
  get isLive(): boolean {
    return this.replay === undefined && this.live?.isClosed === false;
  }

  /** Skips messages of the live image that were already read from the replay. @returns the image to read from. */
  protected nextImage(): Image | undefined {
    const { replay, live } = this;
    if (live !== undefined) {
      skipTo(live, this.position);
    }
    const image = replay ?? live;
    return image?.isClosed || (replay !== undefined && this.hasReachedLive) ? undefined : image;
  }
}

/** Passes reassembled messages to a handler. A message's fragments may span the replay image and the live image. */
export class PolledStream extends SplicedStream {
  #handler: ControlledFragmentHandler = () => ControlledAction.ABORT;
  /** The position at which the first read started. Later reads can begin in the middle of a message. */
  #firstReadPosition = -1;
  readonly #assembler = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
    const hash = hashOfPayload(buffer, offset, length);
    let action: ReturnType<ControlledFragmentHandler> | undefined;
    try {
      action = this.#handler(buffer, offset, length, header);
      return action;
    } finally {
      // A message whose handler throws counts as read, too.
      if (action !== ControlledAction.ABORT) {
        this.fingerprint.add(header.context as Image, this.#firstReadPosition, header.position, hash);
      }
    }
  });

  /** @returns the number of fragments read. */
  poll(handler: ControlledFragmentHandler, fragmentLimit: number): number {
    const image = this.nextImage();
    if (image === undefined) {
      return 0;
    }
    this.#handler = handler;
    if (this.#firstReadPosition < 0) {
      this.#firstReadPosition = image.position;
    }
    const shouldStopAtLivePosition =
      this.replay !== undefined && this.live !== undefined && this.live.position > this.position;
    const fragmentsRead = shouldStopAtLivePosition
      ? image.boundedControlledPoll(this.#assembler.onFragment, this.live?.position ?? 0, fragmentLimit)
      : image.controlledPoll(this.#assembler.onFragment, fragmentLimit);
    this.position = image.position;
    return fragmentsRead;
  }
}
