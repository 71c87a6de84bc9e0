// SPDX-License-Identifier: Apache-2.0
/**
 * The leader appends the events of all due timers before the first callback runs. This class tells which of them an
 * earlier callback has cancelled or moved. See docs/internals/consensus.md#time-and-timers.
 */
import type { Header } from '@aeron/client';
import { DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import type { TimerEventFlyweight } from '@aeron/codecs/internal-cluster';
import { TIMER_BATCH_MARK } from '../protocol/session-header.ts';

export class TimerBatch {
  /** The deadlines that the callbacks of this batch have set. No snapshot falls within a batch. */
  readonly #deadlines = new Map<bigint, number>();
  #eventPosition = -1;

  onChange(correlationId: number | bigint, deadline: number | bigint, logPosition: number): void {
    if (logPosition === this.#eventPosition) {
      this.#deadlines.set(BigInt(correlationId), Number(deadline));
    }
  }

  /** Call it for each event, before its callback. */
  isDue(event: TimerEventFlyweight, { position, frameLength }: Header): boolean {
    const { buffer, messageStart, encodedLength, correlationIdExact, timestamp } = event;
    const hasTrailer = frameLength > DATA_HEADER_BLOCK_LENGTH + encodedLength;
    if (!hasTrailer || buffer.getInt32(messageStart + encodedLength) !== TIMER_BATCH_MARK) {
      this.#deadlines.clear();
    }
    this.#eventPosition = position;
    return (this.#deadlines.get(correlationIdExact) ?? timestamp) <= timestamp;
  }
}
