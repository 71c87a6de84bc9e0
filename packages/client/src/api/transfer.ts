// SPDX-License-Identifier: Apache-2.0
/** Checks that a readable stream with `endOnDisconnect` is one whole transfer: one writer's bytes, from their start. */
import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import type { Image } from '../subscription/image.ts';

/** The first transfer that has taken bytes of an image. A later one would get only the rest. */
const firstReaders = new WeakMap<Image, Transfer>();

export class Transfer {
  #image: Image | undefined;

  /** Call it before a chunk of `image` is delivered. @throws AeronError IMAGE_LOST. */
  check(image: Image): void {
    const firstReader = firstReaders.getOrInsert(image, this);
    this.#image ??= image;
    if (image !== this.#image || image.hasSeveralWriters) {
      throw brokenTransfer('a second writer has sent bytes to the stream. Give each transfer its own stream', image);
    }
    if (firstReader !== this || (image.joinPosition > 0 && !image.hasWriterStart)) {
      throw brokenTransfer('the reader joined after the start of the transfer. Send it again', image);
    }
  }

  /** A reader that has got no bytes may have seen only the end of the transfer. @throws AeronError IMAGE_LOST. */
  checkEnd(writtenImage: Image | undefined): void {
    if (this.#image === undefined && writtenImage !== undefined) {
      this.check(writtenImage);
    }
  }
}

function brokenTransfer(problem: string, { subscription, sessionId, joinPosition }: Image): AeronError {
  const stream = withFields`channel=${subscription.channel} streamId=${subscription.streamId} sessionId=${sessionId}`;
  return new AeronError('IMAGE_LOST', withFields`${problem}: ${stream} joinPosition=${joinPosition}`);
}
