// SPDX-License-Identifier: Apache-2.0
/**
 * A service that uses all that a service can use: responses, messages to the log, timers, random numbers and snapshots.
 */

import type { BackgroundSnapshot, ClientSession, Cluster, ClusteredService, SnapshotMessages } from '@aeron/cluster';
import { UNITS_PER_MS } from '@aeron/cluster/state/cluster-clock';
import { simulateWork } from '@aeron/cluster/testing';
import type { AtomicBuffer } from '@aeron/core';
import { AgentTerminationError } from '@aeron/core';

const TIMER_DELAY_MS = 300;

class TallyService implements ClusteredService {
  state = { messages: 0, offered: 0, returned: 0, timers: [] as number[], lastIndexes: {} as Record<number, number> };
  #cluster!: Cluster;

  async onStart(cluster: Cluster, snapshot: SnapshotMessages | undefined): Promise<void> {
    this.#cluster = cluster;
    for await (const message of snapshot ?? []) {
      Object.assign(this.state, JSON.parse(message.text()));
    }
  }

  /**
   * Clients send `index padding`, with increasing indexes. The first service responds with `index count`. A number in
   * place of the padding is the time that the message takes, in ms.
   */
  onSessionMessage(
    session: ClientSession | undefined,
    time: number,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const [first = 0, second] = Buffer.from(buffer.bytes.subarray(offset, offset + Math.min(length, 32)))
      .toString()
      .split(' ', 2)
      .map(Number);
    const { state } = this;
    const { serviceId } = this.#cluster;
    if (session === undefined) {
      if (first === serviceId && second !== ++state.returned) {
        throw new AgentTerminationError(
          `a message of the service is lost or doubled: number=${second} expected=${state.returned}`,
        );
      }
      return;
    }
    if (first <= (state.lastIndexes[session.id] ?? -1)) {
      throw new AgentTerminationError(`a message of a client is doubled or out of order: index=${first}`);
    }
    state.lastIndexes[session.id] = first;
    state.messages++;
    simulateWork(second || 0);
    if (this.#cluster.random() < 0.3) {
      this.#cluster.offer(`${serviceId} ${++state.offered}`);
    }
    if (serviceId === 0) {
      session.send(`${first} ${state.messages}`);
      if (state.messages % 5 === 0) {
        const delay = TIMER_DELAY_MS * UNITS_PER_MS[this.#cluster.timeUnit ?? 'MILLIS'];
        state.timers.push(state.messages);
        this.#cluster.scheduleTimer(state.messages, time + 1000 * delay); // is moved immediately
        this.#cluster.scheduleTimer(state.messages, time + delay);
      }
    }
  }

  onTimerEvent(correlationId: number | bigint): void {
    if (this.#cluster.serviceId === 0 && !this.state.timers.includes(Number(correlationId))) {
      throw new AgentTerminationError(`a timer expires twice: correlationId=${correlationId}`);
    }
    this.state.timers = this.state.timers.filter((id) => id !== correlationId);
  }

  /** Some are written in the background. Empty messages make those last for a while. */
  onTakeSnapshot(): string[] | BackgroundSnapshot {
    const text = JSON.stringify(this.state);
    return this.state.offered % 2 === 0 ? [text] : { inBackground: [...Array<string>(500).fill('{}'), text] };
  }

  /** The highest index of a client's message that it has applied. */
  get lastIndex(): number {
    return Math.max(-1, ...Object.values(this.state.lastIndexes));
  }

  /** Whether all its timers and messages have come back. */
  get isComplete(): boolean {
    return this.state.timers.length === 0 && this.state.returned === this.state.offered;
  }
}

export const createTally = (): TallyService => new TallyService();
