// SPDX-License-Identifier: Apache-2.0
/** A subscription of a simulated application, with a follower for each of its images. */
import type { Header, Image, Subscription } from '@aeron/client';
import { ControlledAction } from '@aeron/client/low-level';
import type { AtomicBuffer } from '@aeron/core';
import { expectThat, violated } from '../model/expect.ts';
import { ImageFollower } from '../model/image-follower.ts';
import { alignedFrameLength, type StreamModel } from '../model/stream-model.ts';

/** Parameters in the URI of the subscription. */
export interface SubscriberOptions {
  readonly streamId: number;
  readonly channel: string;
  /** Undefined: any session. */
  readonly sessionId: number | undefined;
  readonly isTether: boolean;
  readonly isRejoin: boolean;
  /** Whether the URI contains `reliable=false`. Default: false. */
  readonly mayLose?: boolean;
}

const HEADER_LENGTH = 32;
const FLAGS_OFFSET = 5;
const TYPE_OFFSET = 6;
const TERM_ID_OFFSET = 20;
const PADDING_TYPE = 0;

export class Subscriber {
  readonly registrationId: number;
  readonly requirements: SubscriberOptions;
  /** Image id → its follower. */
  readonly followers = new Map<number, ImageFollower>();
  /** Undefined until the driver has responded. */
  subscription: Subscription | undefined;
  isClosing = false;
  /** Checked bytes of payload of closed images. */
  checkedLength = 0;

  constructor(registrationId: number, requirements: SubscriberOptions) {
    this.registrationId = registrationId;
    this.requirements = requirements;
  }

  wants(model: StreamModel): boolean {
    const { streamId, sessionId } = this.requirements;
    return streamId === model.info.streamId && (sessionId === undefined || sessionId === model.info.sessionId);
  }

  onAvailable(image: Image, model: StreamModel): void {
    expectThat(!this.followers.has(image.correlationId), () => `image came twice: ${image}`);
    expectThat(
      this.wants(model),
      () => `image that was not asked for: ${image} requirements=${JSON.stringify(this.requirements)}`,
    );
    model.imageCount++;
    this.followers.set(image.correlationId, new ImageFollower(image, model, this.requirements.mayLose));
  }

  onUnavailable(image: Image): ImageFollower {
    const follower = this.followers.get(image.correlationId);
    expectThat(follower !== undefined, () => `image went that never came: ${image}`);
    this.followers.delete(image.correlationId);
    this.checkedLength += follower.checkedLength;
    return follower;
  }

  /** Polls with a random method. @returns fragments or bytes. */
  poll(way: PollMethod, limit: number): number {
    const { subscription } = this;
    if (subscription === undefined) {
      return 0;
    }
    const count = MODES[way](this, subscription, limit);
    for (const follower of this.followers.values()) {
      follower.onPolled();
    }
    return count;
  }

  readonly onFragment = (buffer: AtomicBuffer, offset: number, length: number, header: Header): void => {
    const { correlationId } = header.context as Image;
    const follower = this.followers.get(correlationId);
    expectThat(follower !== undefined, () => `fragment without an image: correlationId=${correlationId}`);
    follower.onFragment(buffer, offset, length, header);
  };

  /** Checks a block of complete frames. */
  readonly onBlock = (buffer: AtomicBuffer, offset: number, length: number, sessionId: number): void => {
    const follower = this.#followerOfBlock(sessionId, offset, buffer.getInt32(offset + TERM_ID_OFFSET));
    const { initialTermId, termLength } = follower.model.info;
    for (let frameOffset = offset; frameOffset < offset + length;) {
      const frameLength = buffer.getInt32(frameOffset);
      const payloadLength = frameLength - HEADER_LENGTH;
      const termCount = (buffer.getInt32(frameOffset + TERM_ID_OFFSET) - initialTermId) | 0;
      const start = termCount * termLength + frameOffset;
      const alignedLength = alignedFrameLength(payloadLength);
      if (buffer.getUint16(frameOffset + TYPE_OFFSET) !== PADDING_TYPE) {
        const flags = buffer.getUint8(frameOffset + FLAGS_OFFSET);
        follower.onFrame(buffer, frameOffset, payloadLength, { start, end: start + alignedLength, flags });
      }
      frameOffset += alignedLength;
    }
  };

  /** A reopened session can have two images for a while: the old one, which is still read, and the new one. */
  #followerOfBlock(sessionId: number, offset: number, termId: number): ImageFollower {
    for (const follower of this.followers.values()) {
      const { image, model } = follower;
      const { initialTermId, termLength } = model.info;
      const position = ((termId - initialTermId) | 0) * termLength + offset;
      if (image.sessionId === sessionId && !image.isClosed && image.position === position) {
        return follower;
      }
    }
    return violated(`block without an image: sessionId=${sessionId} offset=${offset} termId=${termId}`);
  }
}

/** `hesitant` aborts some fragments, to get them again. */
export type PollMethod = 'poll' | 'controlled' | 'hesitant' | 'block' | 'raw' | 'bounded';

export const POLL_METHODS: readonly PollMethod[] = [
  'poll',
  'poll',
  'controlled',
  'hesitant',
  'block',
  'raw',
  'bounded',
];

const { ABORT, BREAK, COMMIT, CONTINUE } = ControlledAction;
const BLOCK_LENGTH_PER_FRAGMENT = 512;

const MODES: Readonly<
  Record<PollMethod, (subscriber: Subscriber, subscription: Subscription, limit: number) => number>
> = {
  poll: ({ onFragment }, subscription, limit) => subscription.poll(onFragment, limit),
  controlled: ({ onFragment }, subscription, limit) =>
    subscription.controlledPoll((buffer, offset, length, header) => {
      onFragment(buffer, offset, length, header);
      return length % 3 === 0 ? COMMIT : CONTINUE;
    }, limit),
  hesitant: ({ onFragment }, subscription, limit) => {
    let seen = 0;
    return subscription.controlledPoll((buffer, offset, length, header) => {
      seen++;
      if (seen * 2 > limit) {
        return ABORT;
      }
      onFragment(buffer, offset, length, header);
      return length % 5 === 0 ? BREAK : CONTINUE;
    }, limit);
  },
  block: ({ onBlock }, subscription, limit) => subscription.blockPoll(onBlock, limit * BLOCK_LENGTH_PER_FRAGMENT),
  raw: ({ onBlock }, subscription, limit) =>
    subscription.rawPoll(
      (_path, _fileOffset, buffer, offset, length, sessionId) => onBlock(buffer, offset, length, sessionId),
      limit * BLOCK_LENGTH_PER_FRAGMENT,
    ),
  bounded: ({ onFragment }, subscription, limit) => {
    let count = 0;
    for (const image of subscription.images) {
      count += image.boundedPoll(onFragment, image.position + limit * BLOCK_LENGTH_PER_FRAGMENT, limit);
    }
    return count;
  },
};
