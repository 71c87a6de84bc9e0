// SPDX-License-Identifier: Apache-2.0
/** Handles one client of a response server: its requests, and the stream for its responses. */
import type { Aeron, ConcurrentPublication, Image } from '@aeron/client';
import { ImageFragmentAssembler } from '@aeron/client/low-level';
import { describeFailure } from '../support/program.ts';

/** Creates the response to a request, and receives the result of the offer. */
export interface Responder {
  respond(request: string, image: Image): string;
  onResponse(result: number): void;
}

/** Channel for responses. */
export interface ResponseTarget {
  /** Without the parameter that addresses one image. */
  readonly channel: string;
  readonly streamId: number;
}

export class RequestSession {
  readonly #aeron: Aeron;
  readonly #image: Image;
  readonly #target: ResponseTarget;
  readonly #assembler: ImageFragmentAssembler;
  #registrationId: number | undefined;
  #publication: ConcurrentPublication | undefined;
  #isRejected = false;

  /** Can be called where the client forbids commands, for example in the image handler. */
  constructor(aeron: Aeron, image: Image, target: ResponseTarget, responder: Responder) {
    this.#aeron = aeron;
    this.#image = image;
    this.#target = target;
    this.#assembler = new ImageFragmentAssembler((buffer, offset, length) => {
      const response = responder.respond(buffer.getUtf8(offset, length), image);
      responder.onResponse(this.#publication?.offer(response) ?? 0);
    });
  }

  /** Whether the client has disconnected. */
  get isOver(): boolean {
    return this.#image.isClosed;
  }

  /** Requests wait until the response publication is connected. @returns the amount of work done. */
  work(fragmentLimit: number): number {
    if (this.#isRejected) {
      return 0;
    }
    if (this.#publication === undefined) {
      return this.#open();
    }
    return this.#publication.isConnected ? this.#image.poll(this.#assembler.onFragment, fragmentLimit) : 0;
  }

  close(): void {
    if (!this.#isRejected && this.#registrationId !== undefined) {
      this.#aeron.asyncRemovePublication(this.#registrationId);
    }
  }

  #open(): number {
    const { channel, streamId } = this.#target;
    if (this.#registrationId === undefined) {
      const responding = `${channel}|control-mode=response|response-correlation-id=${this.#image.correlationId}`;
      console.log(`Responding on channel ${responding} on stream id ${streamId}`);
      this.#registrationId = this.#aeron.asyncAddPublication(responding, streamId);
    }
    try {
      this.#publication = this.#aeron.getPublication(this.#registrationId) ?? undefined;
    } catch (error) {
      // Continue with the other clients. The driver rejects the publication if the image is already gone.
      this.#isRejected = true;
      console.error(describeFailure(error));
    }
    return this.#publication === undefined ? 0 : 1;
  }
}
