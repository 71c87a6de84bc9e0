// SPDX-License-Identifier: Apache-2.0
/**
 * Queues that carry commands from one agent to another. `ThreadLocalQueue` connects agents in one thread. The ring
 * queue in agent-queues.ts connects agents in different threads. Commands must be plain data, so that they work with
 * both queues.
 */
import { Queue } from '@aeron/base/internal';
import type { Job } from './schedule.ts';

/** Maximum number of commands in a queue, as in Java Aeron. */
const AGENT_QUEUE_CAPACITY = 1024;

/** The sending end of a queue. */
export interface AgentProxy<Command> {
  /** Appends a command. @returns false if the queue is full; offer it again later. */
  offer(command: Command): boolean;
  /** Whether the next offer might fail. */
  readonly isFull: boolean;
}

/** The receiving end of a queue, polled by the agent in its duty cycle. */
export interface AgentInbox<Command> {
  /** Registers the job that is woken whenever a command arrives. Call this method only once. */
  registerJob(job: Job): void;
  /** Delivers at most `limit` commands. @returns how many were delivered. */
  drain(handler: (command: Command) => void, limit: number): number;
}

/** A queue between agents of one thread. Commands wait here, so no agent is re-entered during its own duty cycle. */
export class ThreadLocalQueue<Command> implements AgentProxy<Command>, AgentInbox<Command> {
  readonly #commands = new Queue<Command>();
  readonly #capacity: number;
  #job: Job | undefined;

  constructor(capacity: number = AGENT_QUEUE_CAPACITY) {
    this.#capacity = capacity;
  }

  get isFull(): boolean {
    return this.#commands.length >= this.#capacity;
  }

  offer(command: Command): boolean {
    if (this.isFull) {
      return false;
    }
    this.#commands.push(command);
    this.#job?.wake();
    return true;
  }

  registerJob(job: Job): void {
    this.#job = job;
  }

  drain(handler: (command: Command) => void, limit: number): number {
    let count = 0;
    while (count < limit) {
      const command = this.#commands.shift();
      if (command === undefined) {
        break;
      }
      count++;
      handler(command);
    }
    return count;
  }
}

// Sends commands to another agent, without blocking and without losing any. If the queue is full, the outbox keeps the
// commands in order, and `flush` offers them again in later duty cycles.
//
// The list of unsent commands has no built-in limit, so the sending agent must bound that list. Either the agent
// accepts no further work while `isApplyingBackPressure` is true, or it uses `offer` for commands that outside parties
// can trigger.

/** @source aeron-driver/SenderProxy, aeron-driver/ReceiverProxy, aeron-driver/DriverConductorProxy */
export class AgentOutbox<Command> {
  readonly #proxy: AgentProxy<Command>;
  readonly #onFailedOffer: (() => void) | undefined;
  /** The commands that did not fit into the queue, oldest first. */
  readonly #backlog = new Queue<Command>();
  #job: Job | undefined = undefined;

  /** @param onFailedOffer called whenever an offer fails because the queue is full, so that failures can be counted. */
  constructor(proxy: AgentProxy<Command>, onFailedOffer?: () => void) {
    this.#proxy = proxy;
    this.#onFailedOffer = onFailedOffer;
  }

  /** Whether the queue is full or commands are waiting for free space. */
  get isApplyingBackPressure(): boolean {
    return this.#backlog.length > 0 || this.#proxy.isFull;
  }

  /**
   * Registers the job that calls `flush`. After a failed offer, the outbox switches that job to polling, because
   * nothing signals when the queue has free space again.
   */
  registerRetryJob(job: Job): void {
    this.#job = job;
  }

  /** Sends the command now or, if the queue is full, later. */
  send(command: Command): void {
    if (!this.offer(command)) {
      this.#backlog.push(command);
    }
  }

  /** Sends the command only if that is possible now. @returns whether the command was sent. */
  offer(command: Command): boolean {
    return this.#backlog.length === 0 && this.#tryOffer(command);
  }

  /** Sends the waiting commands while the queue has free space. @returns how many were sent. */
  flush(): number {
    let count = 0;
    for (let next = this.#backlog.at(0); next !== undefined && this.#tryOffer(next); next = this.#backlog.at(0)) {
      this.#backlog.shift();
      count++;
    }
    return count;
  }

  /** Removes and returns the unsent commands. Use it when the receiving agent has stopped. */
  takeUnsent(): Command[] {
    return this.#backlog.take();
  }

  #tryOffer(command: Command): boolean {
    if (this.#proxy.offer(command)) {
      return true;
    }
    this.#onFailedOffer?.();
    this.#job?.poll();
    return false;
  }
}
