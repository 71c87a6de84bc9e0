// SPDX-License-Identifier: Apache-2.0
/** Reads a replay, and reports whether more of it must come. */
import { createHash } from 'node:crypto';
import type { Aeron, Image, Subscription } from '@aeron/client';
import { NONE, REPLAY_STREAM_ID, type Recording, type Request } from './steps.ts';

export class ObservedReplay {
  readonly number: number;
  readonly recordingId: number;
  /** Whether the test has asked to stop it. */
  isStopped = false;
  readonly #request: Request;
  readonly #hash = createHash('sha1');
  #subscription: Subscription | undefined;
  #image: Image | undefined;

  constructor(number: number, request: Request) {
    this.number = number;
    this.recordingId = Number(request.recordingId);
    this.#request = request;
  }

  get position(): number {
    return this.#image?.position ?? NONE;
  }

  get hasEnded(): boolean {
    return this.#image !== undefined && (this.#image.isClosed || this.#image.isEndOfStream);
  }

  async subscribe(aeron: Aeron, replaySessionId: bigint): Promise<void> {
    const channel = `aeron:ipc?session-id=${BigInt.asIntN(32, replaySessionId)}`;
    this.#subscription = await aeron.addSubscription(channel, REPLAY_STREAM_ID);
  }

  poll(): void {
    this.#image ??= this.#subscription?.images[0];
    this.#image?.poll((buffer, offset, length) => this.#hash.update(buffer.subarray(offset, length)), 1000);
  }

  /** Whether it has ended, or waits for data that is not recorded yet. */
  isQuiescent(recording: Recording | undefined): boolean {
    const { bound, length = NONE } = this.#request;
    const limit = bound ?? (recording?.stopPosition === NONE ? recording.end : undefined);
    const wantsMore = length === NONE || this.position < (this.#image?.joinPosition ?? 0) + length;
    return this.hasEnded || (!this.isStopped && wantsMore && this.position === limit);
  }

  close(): void {
    this.#subscription?.close();
  }

  toString(): string {
    const content = this.#hash.copy().digest('hex');
    return `replay #${this.number} ${this.#image?.joinPosition}..${this.position} ended=${this.hasEnded} ${content}`;
  }
}
