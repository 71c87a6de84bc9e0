// SPDX-License-Identifier: Apache-2.0
/**
 * Reads one whole message at a time. If an image is lost in the middle of a message, the next one is read from where it
 * begins.
 */
import type { Image, Message } from '@aeron/client';
import { MessageReader, type ReadMode } from '@aeron/client/internal';
import { hashOfMessage } from './fingerprint.ts';
import { SplicedStream } from './spliced-stream.ts';

export class MessageStream extends SplicedStream {
  /** Fragments that the last `read` has taken. */
  fragmentsRead = 0;
  #image: Image | undefined;
  #reader: MessageReader | undefined;

  /** @returns undefined if there is no message yet. A message that is no copy is valid until the next call. */
  read(mode: ReadMode): Message | undefined {
    const image = this.nextImage();
    if (image === undefined) {
      this.fragmentsRead = 0;
      return undefined;
    }
    if (image !== this.#image || this.#reader === undefined) {
      this.#image = image;
      this.#reader = new MessageReader({ images: [image] });
    }
    const message = this.#reader.read(mode);
    this.fragmentsRead = this.#reader.fragmentsRead;
    if (message !== undefined) {
      this.fingerprint.add(image, this.position, message.position, hashOfMessage(message));
      this.position = message.position;
    }
    return message;
  }
}
