// SPDX-License-Identifier: Apache-2.0
/** The clients of a run, and the responses that they got. */

import type { ClusterClient } from '@aeron/cluster';
import { sessionSettings } from '@aeron/cluster/config/session-settings';
import { UNITS_PER_MS } from '@aeron/cluster/state/cluster-clock';
import type { SimulatedCluster } from '@aeron/cluster/testing';
import { resolveSettings } from '@aeron/core/internal';
import type { SeededRandom } from '@aeron/core/internal-testing';
import type { Plan } from './plan.ts';

const CALM_PAUSE_MS = 300;
const MAX_BURST_STEPS = 60;
/**
 * A sender sends a few datagrams per duty cycle. With idle steps, a longer backlog takes more time than the checks
 * allow.
 */
const MAX_CALM_BACKLOG_LENGTH = 1024 * 1024;

/** The full load is on where it matters: around faults, and while a member catches up. Otherwise messages trickle. */
export class Load {
  sentCount = 0;
  sentLength = 0;
  backPressureCount = 0;
  /** The highest index of a message that was acknowledged. */
  completedIndex = -1;
  /** By the number that the service gave to a message: the index of that message. */
  readonly responses = new Map<number, number>();
  /** Two messages that got the same number. */
  conflict: string | undefined;
  /** The cluster time of the last response, minus the true time at its arrival. */
  clockErrorMs = 0;
  maxClockErrorMs = 0;
  readonly #cluster: SimulatedCluster;
  readonly #plan: Plan;
  readonly #random: SeededRandom;
  readonly #clients: ClusterClient[] = [];
  /** By the index of a message: `sentLength` after it. */
  readonly #sentLengths: number[] = [];
  #burstEndMs = 0;
  #isTiming = false;
  #isOver = false;

  constructor(cluster: SimulatedCluster, plan: Plan) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#random = cluster.random.fork();
  }

  get isConnected(): boolean {
    return this.#clients.every(({ isConnected }) => isConnected);
  }

  async connect(): Promise<void> {
    const { timeUnit } = resolveSettings(sessionSettings, { properties: this.#cluster.nodes[0]?.properties ?? {} });
    while (this.#clients.length < this.#plan.clientCount) {
      const client = await this.#cluster.connect();
      const { clock } = this.#cluster.world.platform('clients');
      client.on('message', (message) =>
        this.#onResponse(message.text(), message.timestamp / UNITS_PER_MS[timeUnit] - clock.epochMs()),
      );
      this.#clients.push(client);
    }
  }

  /** Switches the full load on for a short time. @returns that time in ms. */
  burst(): number {
    const durationMs = this.#random.nextInt(MAX_BURST_STEPS) * this.#plan.stepMs;
    this.#burstEndMs = this.#cluster.nowMs + durationMs;
    this.#cluster.setIdleStep(1);
    return durationMs;
  }

  /** Sends one short message, and times it with short steps. */
  async respondsWithin(limitMs: number): Promise<boolean> {
    const cluster = this.#cluster;
    const { sentCount: index } = this;
    const endMs = cluster.nowMs + limitMs;
    this.#isTiming = true;
    cluster.setIdleStep(1);
    this.#send(this.#clients[0] as ClusterClient, 1, [16]);
    await cluster.until(() => this.completedIndex >= index || cluster.nowMs > endMs);
    this.#isTiming = false;
    return this.completedIndex >= index;
  }

  async countVoters(): Promise<number> {
    const members = await (this.#clients[0] as ClusterClient).members({ timeoutMs: 45_000 });
    return members.filter(({ role }) => role === 'voter').length;
  }

  stop(): void {
    this.#isOver = true;
  }

  async run(): Promise<void> {
    const cluster = this.#cluster;
    const isBurst = (): boolean => cluster.nowMs < this.#burstEndMs;
    const isCatchingUp = (): boolean => cluster.nodes.some(({ electionState }) => electionState === 'FOLLOWER_CATCHUP');
    const hasBacklog = (): boolean =>
      this.sentLength - (this.#sentLengths[this.completedIndex] ?? 0) > MAX_CALM_BACKLOG_LENGTH;
    while (!this.#isOver) {
      const { nowMs } = cluster;
      cluster.setIdleStep(this.#isTiming || isBurst() || isCatchingUp() || hasBacklog() ? 1 : this.#plan.idleStepMs);
      // A follower can't gain on a load that fills the window, so the load that lasts has short messages.
      const lengths = isCatchingUp() && !isBurst() ? [16] : this.#plan.messageLengths;
      for (const client of this.#clients) {
        this.#send(client, isBurst() ? this.#plan.messagesPerStep : 1, lengths);
      }
      await cluster.until(() => cluster.nowMs > nowMs + (isBurst() || isCatchingUp() ? 0 : CALM_PAUSE_MS));
    }
  }

  #send(client: ClusterClient, count: number, lengths: readonly number[]): void {
    for (let i = 0; i < count && client.isConnected; i++) {
      const message = `${this.sentCount} `.padEnd(this.#random.pick(lengths), 'x');
      if (client.offer(message) < 0) {
        this.backPressureCount++;
        return;
      }
      this.sentCount++;
      this.sentLength += message.length;
      this.#sentLengths.push(this.sentLength);
    }
  }

  #onResponse(text: string, clockErrorMs: number): void {
    this.clockErrorMs = clockErrorMs;
    this.maxClockErrorMs = Math.max(this.maxClockErrorMs, clockErrorMs);
    const [index = -1, number = -1] = text.split(' ').map(Number);
    const known = this.responses.get(number) ?? index;
    if (known !== index) {
      this.conflict ??= `number=${number} indexes=${known},${index}`;
    }
    this.responses.set(number, index);
    this.completedIndex = Math.max(this.completedIndex, index);
  }
}
