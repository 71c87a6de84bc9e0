// SPDX-License-Identifier: Apache-2.0
/** Publishes the markers that show whether a writable stream finished. See codecs/logbuffer/writer-marker.ts. */
import { FRAME_ALIGNMENT, WRITER_DONE_MARKER, WRITER_OPEN_MARKER, writerMarker } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core';
import { NS_PER_MS, withFields } from '@aeron/core/internal';
import { BufferClaim } from '../publication/buffer-claim.ts';
import { ADMIN_ACTION, BACK_PRESSURED, errorString, isRetryable, offerAdvice } from '../publication/offer-result.ts';
import type { MarkablePublication } from '../publication/publication.ts';
import { waitUntil } from '../waiting/waiter.ts';

/** The opening marker is repeated after this many bytes, for readers that join later. */
const REPEAT_LENGTH = 64 * 1024;

interface MarkerWaitOptions {
  readonly signal: AbortSignal;
  readonly timeoutMs?: number;
}

export class WriterMarkers {
  readonly #publication: MarkablePublication;
  readonly #claim = new BufferClaim();
  readonly #endController = new AbortController();
  /** Derived from the position of the first marker, which makes it unique in the log. Undefined before that marker. */
  #writerId: number | undefined;
  #lengthSinceMarker = 0;
  #lastResult = 0;

  constructor(publication: MarkablePublication) {
    this.#publication = publication;
    // Start as soon as a subscriber is connected, because the process may crash before it writes the first chunk.
    // Errors are left to the writes, which fail for the same reason.
    const { signal } = this.#endController;
    waitUntil(publication.createWaiter(false), () => this.#tryOpen(), { signal }).catch(() => undefined);
  }

  /** Call before each message. @returns a promise if the message must wait for the first marker. */
  beforeMessage(length: number, options: MarkerWaitOptions): Promise<unknown> | undefined {
    if (this.#writerId === undefined) {
      return this.#tryOpen() ? undefined : this.#wait(() => this.#tryOpen(), options);
    }
    if (this.#lengthSinceMarker >= REPEAT_LENGTH && this.#offer(WRITER_OPEN_MARKER) > 0) {
      this.#lengthSinceMarker = 0;
    }
    this.#lengthSinceMarker += length;
    return undefined;
  }

  /** Publishes the closing marker. It waits for flow control, but not for a subscriber, which would miss the rest. */
  async finish(options: MarkerWaitOptions): Promise<void> {
    this.#endController.abort();
    if (this.#writerId !== undefined) {
      await this.#wait(() => this.#offer(WRITER_DONE_MARKER) !== BACK_PRESSURED || undefined, options);
    }
  }

  abort(): void {
    if (!this.#endController.signal.aborted) {
      this.#endController.abort();
      this.#tryOpen();
    }
  }

  /** @returns true if there is no reason to try again. */
  #tryOpen(): true | undefined {
    return this.#writerId !== undefined || !isRetryable(this.#offer(WRITER_OPEN_MARKER)) || undefined;
  }

  #offer(kind: number): number {
    const claim = this.#claim;
    let result = this.#publication.tryClaim(0, claim);
    if (result === ADMIN_ACTION) {
      result = this.#publication.tryClaim(0, claim);
    }
    if (result > 0) {
      this.#writerId ??= (result / FRAME_ALIGNMENT) | 0;
      claim.reservedValue = writerMarker(kind, this.#writerId);
      claim.abort();
    }
    this.#lastResult = result === ADMIN_ACTION ? BACK_PRESSURED : result;
    return this.#lastResult;
  }

  #wait(probe: () => true | undefined, { signal, timeoutMs = Infinity }: MarkerWaitOptions): Promise<unknown> {
    const { clock, channel, streamId } = this.#publication;
    const error = (): AeronError => {
      const details = withFields`channel=${channel} streamId=${streamId} timeoutMs=${timeoutMs} result=${errorString(this.#lastResult)}`;
      return new AeronError('TIMEOUT', withFields`write timed out: ${details}: ${offerAdvice(this.#lastResult)}`);
    };
    const timeout = { clock, deadlineNs: clock.nanoTime() + timeoutMs * NS_PER_MS, error };
    return waitUntil(this.#publication.createWaiter(true), probe, { signal, timeout });
  }
}
