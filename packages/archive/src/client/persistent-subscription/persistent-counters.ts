// SPDX-License-Identifier: Apache-2.0
/** Counters with the state of a PersistentSubscription. It starts to work before the media driver has added them. */

import { type Aeron, type Counter, MAX_COUNTER_LABEL_LENGTH } from '@aeron/client';
import { addCounter, type PendingResource } from '@aeron/client/internal';
import { ARCHIVE_COUNTERS, type ArchiveCounterName } from '@aeron/codecs/internal';
import type { PersistentSubscriptionOptions } from './persistent-options.ts';

const NO_KEY = new Uint8Array(0);

/** Value of the join difference before the live stream was joined. */
export const NO_JOIN_DIFFERENCE = -(2n ** 63n);

export class PersistentCounter {
  readonly #pending: PendingResource<Counter>;
  #counter: Counter | undefined;
  #value: bigint;

  constructor(aeron: Aeron, name: ArchiveCounterName, options: PersistentSubscriptionOptions, value = 0n) {
    const { replayStreamId, replayChannel, liveStreamId, liveChannel } = options;
    const { typeId, label } = ARCHIVE_COUNTERS[name];
    const text = `${label}: ${replayStreamId} ${replayChannel} ${liveStreamId} ${liveChannel}`;
    this.#value = value;
    this.#pending = addCounter(aeron, { typeId, label: text.slice(0, MAX_COUNTER_LABEL_LENGTH), key: NO_KEY });
  }

  set(value: number | bigint): void {
    this.#value = BigInt(value);
    this.#counter?.setBigInt(this.#value);
  }

  increment(): void {
    this.set(this.#value + 1n);
  }

  /** Checks whether the media driver has added the counter. */
  poll(nowNs: number): void {
    if (this.#counter === undefined) {
      this.#counter = this.#pending.poll(nowNs);
      this.#counter?.setBigInt(this.#value);
    }
  }

  close(): void {
    this.#pending.cancel();
  }
}
