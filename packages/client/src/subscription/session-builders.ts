// SPDX-License-Identifier: Apache-2.0
/**
 * One buffer builder per session, for assemblers that receive several images.
 */
import { BufferBuilder } from './buffer-builder.ts';

export class SessionBuilders {
  readonly #bySessionId = new Map<number, BufferBuilder>();
  readonly #initialBufferLength: number;
  /** Caches the result of the last look-up, because the fragments of one session usually arrive consecutively. */
  #lastBuilder: BufferBuilder | undefined;
  #lastSessionId = 0;

  constructor(initialBufferLength: number) {
    this.#initialBufferLength = initialBufferLength;
  }

  find(sessionId: number): BufferBuilder | undefined {
    if (this.#lastBuilder === undefined || sessionId !== this.#lastSessionId) {
      this.#lastBuilder = this.#bySessionId.get(sessionId);
      this.#lastSessionId = sessionId;
    }
    return this.#lastBuilder;
  }

  findOrCreate(sessionId: number): BufferBuilder {
    let builder = this.#bySessionId.get(sessionId);
    if (builder === undefined) {
      builder = new BufferBuilder(this.#initialBufferLength);
      this.#bySessionId.set(sessionId, builder);
    }
    return builder;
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
