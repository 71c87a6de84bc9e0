// SPDX-License-Identifier: Apache-2.0
/**
 * Counts the numbers that one client sends, and checks the cluster while it does so: each number must arrive, and no
 * message may arrive twice. `npm start -- cluster` runs it.
 */
import type { ClientSession, Cluster, ClusteredService, SnapshotMessages } from '@aeron/cluster';
import type { AtomicBuffer } from '@aeron/core';

/** What the client sends, as JSON. */
export interface CountRequest {
  readonly number: number;
  /** Starts at 1. If a leader dies before it responds, the client retries the number with the next attempt. */
  readonly attempt: number;
}

/** The response, as JSON. */
export interface CountResponse {
  readonly number: number;
  /** How many different numbers have arrived. */
  readonly counted: number;
  /** How many messages arrived more often than the client sent them. */
  readonly duplicates: number;
}

class CountingService implements ClusteredService {
  /** The last attempt, by number. */
  #attempts = new Map<number, number>();
  #duplicates = 0;

  async onStart(_cluster: Cluster, snapshot: SnapshotMessages | undefined): Promise<void> {
    for await (const message of snapshot ?? []) {
      const { attempts, duplicates } = JSON.parse(message.text());
      if (!Array.isArray(attempts) || !Number.isInteger(duplicates)) {
        throw new Error(`the snapshot has an unknown message: ${message.text()}`);
      }
      this.#attempts = new Map(attempts);
      this.#duplicates = duplicates;
    }
  }

  onSessionMessage(
    session: ClientSession | undefined,
    _timestamp: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const { number, attempt }: CountRequest = JSON.parse(buffer.getAscii(offset, length));
    if (attempt > (this.#attempts.get(number) ?? 0)) {
      this.#attempts.set(number, attempt);
    } else {
      this.#duplicates++;
    }
    const response: CountResponse = { number, counted: this.#attempts.size, duplicates: this.#duplicates };
    session?.send(JSON.stringify(response));
  }

  onTakeSnapshot(): readonly string[] {
    return [JSON.stringify({ attempts: [...this.#attempts], duplicates: this.#duplicates })];
  }
}

export function createService(): ClusteredService {
  return new CountingService();
}
