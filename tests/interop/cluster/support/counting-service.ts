// SPDX-License-Identifier: Apache-2.0
/**
 * A service that numbers the messages of the log. It responds as the Java service of these tests does, and keeps its
 * state in snapshots.
 */

import type { AtomicBuffer } from '@aeron/client';
import type { ClientSession, Cluster, ClusteredService, SnapshotMessages } from '@aeron/cluster';

/** A message with this text schedules a timer. */
export const TIMER = 'timer';
/** A message with this text makes the service send one to the log. */
export const LOOP = 'loop';
const TIMER_DELAY = 20;

export class CountingService implements ClusteredService {
  /** The messages from the log, in order. */
  readonly log: string[] = [];
  count = 0;
  #cluster: Cluster | undefined;

  get role(): string | undefined {
    return this.#cluster?.role;
  }

  async onStart(cluster: Cluster, snapshot: SnapshotMessages | undefined): Promise<void> {
    this.#cluster = cluster;
    for await (const message of snapshot ?? []) {
      this.count = Number(message.text());
    }
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const text = Buffer.from(buffer.bytes.subarray(offset, offset + length)).toString();
    this.count++;
    this.log.push(text);
    if (text === TIMER) {
      this.#cluster?.scheduleTimer(this.count, timestamp + TIMER_DELAY);
    } else if (text === LOOP) {
      this.#cluster?.offer('from the service');
    }
    session?.send(`${this.count}:${text}`);
  }

  onTimerEvent(correlationId: number | bigint): void {
    this.log.push(`timer ${correlationId}`);
    for (const session of this.#cluster?.sessions ?? []) {
      session.send(`timer ${correlationId}`);
    }
  }

  onTakeSnapshot(): readonly string[] {
    return [String(this.count)];
  }
}
