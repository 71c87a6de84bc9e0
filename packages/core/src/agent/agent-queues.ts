// SPDX-License-Identifier: Apache-2.0
/**
 * All queues between the agents of a server, by name. Each queue has one sending and one receiving agent. The agents get an AgentQueues
 * and do not know whether the other end is in their thread.
 *
 *     interface Queues { 'to-recorder': RecorderCommand; 'from-recorder': RecorderReply }
 *     new ThreadLocalQueues<Queues>()                                    // all agents in one thread
 *     new RingQueues<Queues>(memory)                                     // in each thread, over the same memory
 */
import { assert } from '../errors/assert.ts';
import { NO_TOPIC, type Topic } from '../wake/topic.ts';
import { type AgentInbox, type AgentProxy, ThreadLocalQueue } from './agent-queue.ts';
import { createQueueMemory, RingQueueInbox, RingQueueProxy } from './ring-queue.ts';

/** `Contents` maps the name of each queue to the type of its commands. */
export interface AgentQueues<Contents> {
  /** The sending end. Call it once per queue. */
  proxy<N extends keyof Contents>(name: N): AgentProxy<Contents[N]>;
  /** The receiving end. Call it once per queue. */
  inbox<N extends keyof Contents>(name: N): AgentInbox<Contents[N]>;
}

export class ThreadLocalQueues<Contents> implements AgentQueues<Contents> {
  readonly #queues = new Map<keyof Contents, ThreadLocalQueue<unknown>>();

  proxy<N extends keyof Contents>(name: N): AgentProxy<Contents[N]> {
    return this.#queue(name);
  }

  inbox<N extends keyof Contents>(name: N): AgentInbox<Contents[N]> {
    return this.#queue(name);
  }

  #queue<N extends keyof Contents>(name: N): ThreadLocalQueue<Contents[N]> {
    const queue = this.#queues.get(name) ?? new ThreadLocalQueue<unknown>();
    this.#queues.set(name, queue);
    return queue as ThreadLocalQueue<Contents[N]>;
  }
}

/** The memory of all queues. Pass it to each thread. */
export type RingQueueMemory<Contents> = Readonly<Record<keyof Contents, SharedArrayBuffer>>;

export function createRingQueueMemory<Contents>(names: readonly (keyof Contents)[]): RingQueueMemory<Contents> {
  return Object.fromEntries(names.map((name) => [name, createQueueMemory()])) as RingQueueMemory<Contents>;
}

export class RingQueues<Contents> implements AgentQueues<Contents> {
  readonly #memory: RingQueueMemory<Contents>;
  readonly #topicOf: (name: keyof Contents) => Topic;

  /** @param topicOf what wakes the receiving end of a queue. */
  constructor(memory: RingQueueMemory<Contents>, topicOf: (name: keyof Contents) => Topic = () => NO_TOPIC) {
    this.#topicOf = topicOf;
    this.#memory = memory;
  }

  proxy<N extends keyof Contents>(name: N): AgentProxy<Contents[N]> {
    return new RingQueueProxy(this.#memoryOf(name), this.#topicOf(name));
  }

  inbox<N extends keyof Contents>(name: N): AgentInbox<Contents[N]> {
    return new RingQueueInbox(this.#memoryOf(name), this.#topicOf(name));
  }

  #memoryOf(name: keyof Contents): SharedArrayBuffer {
    const memory = this.#memory[name];
    assert(memory !== undefined, `no memory for queue: name=${String(name)}`);
    return memory;
  }
}
