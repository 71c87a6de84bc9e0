// SPDX-License-Identifier: Apache-2.0
/**
 * Detects the messages that a subscription has missed. Within an image nothing is lost. But the driver can close an
 * image, for example after a network outage, and later give the subscription a new image of the same session.
 */
import { ChannelUri } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core';
import { Queue, withFields } from '@aeron/core/internal';
import type { Image } from './image.ts';

/** Limits the memory that publishers can occupy. The oldest entries are dropped. */
const MAX_ENTRIES = 4096;
const ADVICE =
  'Read again to continue after the gap. To accept gaps, add tether=false or reliable=false to the channel';

export class StreamGaps {
  areAccepted = false;
  /** Where reading stopped, for the sessions whose images were closed before the end of their streams. */
  readonly #interruptedPositions = new Map<string, number>();
  readonly #unreported = new Queue<AeronError>();

  /** @param position the end of the last message that the application has received from the image. */
  onImageRemoved(image: Image, position: number): void {
    const { endOfStreamPosition } = image;
    if (this.areAccepted || position >= endOfStreamPosition || image.isPublicationRevoked || acceptsLoss(image)) {
      return;
    }
    if (!Number.isSafeInteger(endOfStreamPosition)) {
      if (image.subscription.isLatest === true) {
        return; // it may skip any message but the last
      }
      const positions = this.#interruptedPositions;
      positions.set(streamKeyOf(image), position);
      if (positions.size > MAX_ENTRIES) {
        positions.delete(positions.keys().next().value as string);
      }
    } else if (!image.isEndOfStream) {
      this.#addGap(image, position, endOfStreamPosition);
    }
  }

  onImageAdded(image: Image): void {
    const key = streamKeyOf(image);
    const position = this.#interruptedPositions.get(key);
    this.#interruptedPositions.delete(key);
    if (position !== undefined && image.joinPosition > position) {
      this.#addGap(image, position, image.joinPosition);
    }
  }

  /** Returns each gap once. */
  take(): AeronError | undefined {
    return this.#unreported.length === 0 ? undefined : this.#unreported.shift();
  }

  #addGap({ subscription, sessionId, sourceIdentity }: Image, from: number, to: number): void {
    const stream = withFields`channel=${subscription.channel} streamId=${subscription.streamId} sessionId=${sessionId}`;
    const details = withFields`${stream} source=${sourceIdentity} fromPosition=${from} toPosition=${to}`;
    const error = new AeronError(
      'STREAM_GAP',
      withFields`messages were lost, because the subscriber was too slow or unreachable: ${details}. ${ADVICE}`,
    );
    if (this.#unreported.push(error) > MAX_ENTRIES) {
      this.#unreported.shift();
    }
  }
}

/** A new publication can reuse a session id, but it has another initial term id unless it continues the stream. */
function streamKeyOf({ sessionId, initialTermId }: Image): string {
  return `${sessionId}:${initialTermId}`;
}

function acceptsLoss({ subscription, wasRejected }: Image): boolean {
  const uri = ChannelUri.parse(subscription.channel);
  return wasRejected || uri.get('tether') === 'false' || uri.get('reliable') === 'false';
}
