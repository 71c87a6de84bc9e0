// SPDX-License-Identifier: Apache-2.0
/**
 * Queues that carry commands from one agent to another. `ThreadLocalQueue` connects agents of one thread, the ring queue in
 * ring-queue.ts connects agents of different threads. Commands must be plain data, so that both work.
 */
import type { Duty } from './schedule.ts';

/** Maximum number of commands in a queue, as in the reference. */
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
  readonly isEmpty: boolean;
  /** Makes each command wake this duty. Call it once. */
  wakes(duty: Duty): void;
  /** Delivers at most `limit` commands. @returns how many were delivered. */
  drain(handler: (command: Command) => void, limit: number): number;
}

/** A queue between agents of one thread. Commands wait here, so that an agent is never called during its own duty cycle. */
export class ThreadLocalQueue<Command> implements AgentProxy<Command>, AgentInbox<Command> {
  readonly #commands: Command[] = [];
  readonly #capacity: number;
  #duty: Duty | undefined;

  constructor(capacity: number = AGENT_QUEUE_CAPACITY) {
    this.#capacity = capacity;
  }

  get isEmpty(): boolean {
    return this.#commands.length === 0;
  }

  get isFull(): boolean {
    return this.#commands.length >= this.#capacity;
  }

  offer(command: Command): boolean {
    if (this.isFull) {
      return false;
    }
    this.#commands.push(command);
    this.#duty?.wake();
    return true;
  }

  wakes(duty: Duty): void {
    this.#duty = duty;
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
