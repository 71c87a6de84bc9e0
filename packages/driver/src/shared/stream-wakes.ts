// SPDX-License-Identifier: Apache-2.0
/**
 * Lets one half of a stream wake the other half. Within a thread that is a call. For another thread it sets a bit for
 * the stream's slot of the state table, and a word for all bits, and signals the wait queue of the agent.
 *
 * @hot
 */
import { type Job, NO_WAIT_QUEUE, namedWaitQueue, type WaitQueue, type WakeFile } from '@aeron/core/internal';
import {
  STREAM_AGENTS,
  type StateSlot,
  type StreamAgent,
  stateBuffer,
  WAKE_SUMMARY_LENGTH,
  wakeAreaOffset,
} from './state-table.ts';

const FIRST_BITS = WAKE_SUMMARY_LENGTH >> 2;

/** The wake-ups of one agent, as one thread sees them. */
export class StreamWakes {
  /** Ends the sleep of the agent. */
  waitQueue: WaitQueue = NO_WAIT_QUEUE;
  /** By slot. Empty unless the agent runs in this thread. */
  readonly #jobs: (Job | undefined)[] = [];
  readonly #words: Int32Array;
  readonly #summaryIndex: number;

  constructor(memory: SharedArrayBuffer, agent: StreamAgent) {
    this.#words = stateBuffer(memory).int32;
    this.#summaryIndex = wakeAreaOffset(memory, agent) >> 2;
  }

  /** For the agent. @param job undefined when the stream is gone. @cold */
  set(slotIndex: number, job: Job | undefined): void {
    while (this.#jobs.length < slotIndex) {
      this.#jobs.push(undefined);
    }
    this.#jobs[slotIndex] = job;
  }

  /** Call it after all changes were written. */
  wake(slotIndex: number): void {
    const job = slotIndex < this.#jobs.length ? this.#jobs[slotIndex] : undefined;
    if (job === undefined) {
      Atomics.or(this.#words, this.#summaryIndex + FIRST_BITS + (slotIndex >> 5), 1 << slotIndex);
      Atomics.store(this.#words, this.#summaryIndex, 1);
      this.waitQueue.signal();
    } else {
      job.wake();
    }
  }

  /** For the agent: wakes the streams that other threads have asked for. The exchanges order later loads after them. */
  take(): void {
    const words = this.#words;
    if (words[this.#summaryIndex] === 0 || Atomics.exchange(words, this.#summaryIndex, 0) === 0) {
      return;
    }
    for (let first = 0; first < this.#jobs.length; first += 32) {
      const index = this.#summaryIndex + FIRST_BITS + (first >> 5);
      for (let bits = words[index] === 0 ? 0 : Atomics.exchange(words, index, 0); bits !== 0; bits &= bits - 1) {
        this.#jobs[first + 31 - Math.clz32(bits & -bits)]?.wake();
      }
    }
  }
}

const wakesOfThread = new WeakMap<SharedArrayBuffer, readonly StreamWakes[]>();

/** @cold */
export function streamWakes({ memory }: Pick<StateSlot, 'memory'>, agent: StreamAgent): StreamWakes {
  const all = wakesOfThread.get(memory) ?? STREAM_AGENTS.map((each) => new StreamWakes(memory, each));
  wakesOfThread.set(memory, all);
  return all[STREAM_AGENTS.indexOf(agent)] as StreamWakes;
}

/** Call it in each thread of a driver that has several. @cold */
export function signalStreamWakes(memory: SharedArrayBuffer, file: WakeFile | undefined): void {
  for (const agent of STREAM_AGENTS) {
    streamWakes({ memory }, agent).waitQueue = namedWaitQueue(file, agent);
  }
}

/**
 * Data needs nothing of the conductor until it has used a part of the window. So a thread that sleeps reports it in
 * steps of this length, and at its next timer.
 *
 * @returns 0 if each message must be reported.
 */
export function reportStepLength(windowLength: number): number {
  return windowLength >= 32 * 1024 ? 4 * 1024 : 0;
}
