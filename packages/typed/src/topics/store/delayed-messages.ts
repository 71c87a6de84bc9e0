// SPDX-License-Identifier: Apache-2.0
/** The messages of a topic that wait in memory until they are due. See docs/internals/typed-services.md#topics. */
import { Heap } from '@aeron/core/internal';
import type { CallerQuotas } from '../../machine/caller-quotas.ts';

/** The memory that a message takes besides its record. */
export const DELAYED_OVERHEAD_LENGTH = 384;

export interface Delayed {
  /** In cluster time. With `isWallTime`, it moves when cluster time gets ahead of the wall clocks. */
  readonly dueMs: number;
  readonly isWallTime: boolean;
  /** Decides between equal due times. */
  readonly order: number;
  readonly publisher: string | null;
  /** It has its own memory, so that it keeps no larger buffer alive. */
  readonly record: Uint8Array;
}

export class DelayedMessages {
  readonly heap = new Heap<Delayed>((a, b) => a.dueMs - b.dueMs || a.order - b.order);
  readonly #quotas: CallerQuotas;

  constructor(quotas: CallerQuotas) {
    this.#quotas = quotas;
  }

  add(message: Delayed): void {
    this.heap.push(message);
    this.#quotas.add(message.publisher ?? '', DELAYED_OVERHEAD_LENGTH + message.record.length);
  }

  /** Removes the messages that are due by `timeMs`, one at a time and the earliest first. */
  *take(timeMs = Number.POSITIVE_INFINITY): Generator<Delayed> {
    for (let { first } = this.heap; first !== undefined && first.dueMs <= timeMs; { first } = this.heap) {
      this.heap.pop();
      this.#quotas.add(first.publisher ?? '', -DELAYED_OVERHEAD_LENGTH - first.record.length);
      yield first;
    }
  }

  /** Replaces each message with the result of `change`, or drops it if that is an empty list. */
  update(change: (message: Delayed) => Delayed | []): void {
    [...this.take()].flatMap(change).forEach((message) => void this.add(message));
  }
}
