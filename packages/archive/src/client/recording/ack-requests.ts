// SPDX-License-Identifier: Apache-2.0
/** Asks the archive how far a recovering publication is stored, and releases the messages that are. */

import type { ExclusivePublication } from '@aeron/client/internal';
import { AeronError, isAeronError, NS_PER_MS, toError, toMilliseconds, withFields } from '@aeron/core/internal';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import { type DurabilityLevel, highestDurabilityLevel, positionTimeoutError } from './await-recorded.ts';
import { NEVER, type RecoveringStream } from './recovering-stream.ts';
import { PADDED_CLAIM_MESSAGE } from './recovery-rules.ts';

/**
 * Each ack costs the archive a disk sync. So an ack is requested only at this interval, or when `ACK_TRIGGER_FRACTION`
 * of `maxUnackedBytes` has been published.
 */
const ACK_INTERVAL_MS = 500;
const ACK_TRIGGER_FRACTION = 1 / 4;

/** Waits for a recorded position. Fails if a different publication has extended the recording. */
export type PositionWait = (
  durability: DurabilityLevel,
  position: number,
  options: ArchiveWaitOptions & { readonly publication: ExclusivePublication },
) => Promise<number>;

export interface AckListener {
  /** The acknowledged position has advanced. */
  onProgress(): void;
  /** The archive has answered a request of `request`. */
  onAcked(): void;
  onInterrupted(publication: ExclusivePublication, cause: Error): void;
  /** Why the publication has failed for good, if it has. */
  failure(): Error | undefined;
}

export class AckRequests {
  /** An offer that ends beyond this position calls `schedule`. NEVER while a request is pending. */
  triggerPosition: number;
  readonly #stream: RecoveringStream;
  readonly #waitForPosition: PositionWait;
  readonly #listener: AckListener;
  #ackTimer: unknown;

  constructor(stream: RecoveringStream, wait: PositionWait, listener: AckListener) {
    this.triggerPosition = stream.position;
    this.#stream = stream;
    this.#waitForPosition = wait;
    this.#listener = listener;
  }

  /** Waits until a position is acknowledged. The wait continues across interruptions of the recording. */
  async awaitPosition(durability: DurabilityLevel, position: number, options: ArchiveWaitOptions): Promise<number> {
    const deadlineNs = this.#stream.nowNs + (toMilliseconds('timeoutMs', options.timeoutMs) ?? NEVER) * NS_PER_MS;
    const limits = () => ({
      signal: options.signal,
      timeoutMs: Math.max(deadlineNs - this.#stream.nowNs, 0) / NS_PER_MS,
    });
    const isAcknowledged = (): boolean => position <= this.#stream.ackedPositions.settled[durability];
    const canContinue = (): true | undefined =>
      this.#stream.isBeingRecorded || this.#stream.hasEnded || isAcknowledged() || undefined;
    options.signal?.throwIfAborted();
    for (;;) {
      while (!canContinue()) {
        await this.#stream.client.until(canContinue, limits(), () =>
          positionTimeoutError(durability, this.#stream.recordingId, position, options),
        );
      }
      if (isAcknowledged()) {
        return this.#stream.ackedPositions.settled[durability];
      }
      const failure = this.#listener.failure();
      if (failure !== undefined) {
        throw failure;
      }
      const publication = this.#stream.publication;
      const { hasEnded } = this.#stream;
      try {
        return await this.#awaitAck(publication, durability, position, limits());
      } catch (error) {
        if (isAcknowledged()) {
          return this.#stream.ackedPositions.settled[durability];
        }
        const shouldGiveUp = hasEnded || options.signal?.aborted || this.#stream.nowNs >= deadlineNs;
        const isArchiveGone = isAeronError(error, 'ARCHIVE_DISCONNECTED') || isAeronError(error, 'TIMEOUT');
        if (shouldGiveUp || !(isArchiveGone || publication.isClosed)) {
          throw error;
        }
        this.#listener.onInterrupted(publication, toError(error));
      }
    }
  }

  /** The position beyond which an ack is requested immediately, without waiting for the interval. */
  get #immediateAckPosition(): number {
    return this.#stream.ackedPositions.position + Math.ceil(this.#stream.maxUnackedBytes * ACK_TRIGGER_FRACTION);
  }

  schedule(): void {
    const immediateAckPosition = this.#immediateAckPosition;
    if (this.#stream.position === this.#stream.ackedPositions.position) {
      this.triggerPosition = this.#stream.position;
    } else if (this.#stream.position > immediateAckPosition || this.#ackTimer !== undefined) {
      void this.request();
    } else {
      const { scheduler } = this.#stream.client.config.platform;
      this.triggerPosition = immediateAckPosition;
      this.#ackTimer = scheduler.after(ACK_INTERVAL_MS, () => void this.request(), true);
    }
  }

  cancelTimer(): void {
    if (this.#ackTimer !== undefined) {
      this.#stream.client.config.platform.scheduler.cancel(this.#ackTimer);
      this.#ackTimer = undefined;
    }
  }

  async request(): Promise<void> {
    const publication = this.#stream.publication;
    const { session } = this.#stream.client;
    const durability = highestDurabilityLevel(session);
    this.cancelTimer();
    this.triggerPosition = NEVER;
    try {
      // Request an ack only up to `#immediateAckPosition`, so that an archive that lags behind a fast stream still
      // syncs and responds.
      const position = Math.min(this.#stream.position, this.#immediateAckPosition);
      await this.#awaitAck(publication, durability, position, { signal: this.#stream.endController.signal });
      if (!publication.isClosed) {
        this.schedule();
        this.#listener.onAcked();
      }
    } catch (error) {
      if (durability === highestDurabilityLevel(session) || publication.isClosed) {
        this.#listener.onInterrupted(publication, toError(error));
      } else {
        // This archive turned out not to report durable positions, so retry with `lastSubscription`.
        await this.request();
      }
    }
  }

  async #awaitAck(
    publication: ExclusivePublication,
    durability: DurabilityLevel,
    position: number,
    options: ArchiveWaitOptions,
  ): Promise<number> {
    const ackedPosition = await this.#waitForPosition(durability, position, { ...options, publication });
    if (ackedPosition > this.#stream.claims.unsentPosition) {
      const text = withFields`${PADDED_CLAIM_MESSAGE}: position=${this.#stream.claims.unsentPosition}`;
      const error = new AeronError('ARCHIVE', text);
      this.#listener.onInterrupted(publication, error);
      throw error;
    }
    const strongestLevel = highestDurabilityLevel(this.#stream.client.session);
    const response = { durability, position: ackedPosition, strongestLevel, isInterrupted: publication.isClosed };
    if (this.#stream.ackedPositions.onAck(response)) {
      this.#listener.onProgress();
      this.#stream.unackedMessages.release(ackedPosition);
    }
    return ackedPosition;
  }
}
