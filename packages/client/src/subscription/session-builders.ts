// SPDX-License-Identifier: Apache-2.0
/**
 * One buffer builder per session, for assemblers that receive several images. New sessions free the builders of closed
 * images, so an application need not call `freeSessionBuffer`.
 */
import { BufferBuilder } from './buffer-builder.ts';
import type { Header } from './header.ts';

interface Session {
  readonly builder: BufferBuilder;
  /** The image of the session's last fragmented message. */
  image: { readonly isClosed?: boolean } | undefined;
}

export class SessionBuilders {
  readonly #bySessionId = new Map<number, Session>();
  readonly #initialBufferLength: number;
  /** Caches the result of the last look-up, because the fragments of one session usually arrive consecutively. */
  #lastBuilder: BufferBuilder | undefined;
  #lastSessionId = 0;
  /** Closed sessions are removed whenever the map has doubled, which takes constant time per session. */
  #nextCleanupSize = 0;

  constructor(initialBufferLength: number) {
    this.#initialBufferLength = initialBufferLength;
  }

  find(sessionId: number): BufferBuilder | undefined {
    if (this.#lastBuilder === undefined || sessionId !== this.#lastSessionId) {
      this.#lastBuilder = this.#bySessionId.get(sessionId)?.builder;
      this.#lastSessionId = sessionId;
    }
    return this.#lastBuilder;
  }

  findOrCreate({ sessionId, context }: Header): BufferBuilder {
    const session = this.#bySessionId.get(sessionId) ?? this.#create(sessionId);
    session.image = context as Session['image'];
    return session.builder;
  }

  #create(sessionId: number): Session {
    if (this.#bySessionId.size >= this.#nextCleanupSize) {
      for (const [id, { image }] of this.#bySessionId) {
        if (image?.isClosed) {
          this.remove(id);
        }
      }
      this.#nextCleanupSize = 2 * this.#bySessionId.size;
    }
    const session = { builder: new BufferBuilder(this.#initialBufferLength), image: undefined };
    this.#bySessionId.set(sessionId, session);
    return session;
  }

  /** Removes a session's builder. Returns false if it had none. */
  remove(sessionId: number): boolean {
    this.#lastBuilder = undefined;
    return this.#bySessionId.delete(sessionId);
  }

  clear(): void {
    this.#lastBuilder = undefined;
    this.#bySessionId.clear();
  }
}
