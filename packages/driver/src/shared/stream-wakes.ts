// SPDX-License-Identifier: Apache-2.0
/**
 * Lets one agent wake another agent's job for the same stream. If both agents run in the same thread, a wake-up is a
 * function call. Otherwise the caller sets the bit of the stream's slot in the state table. The caller also sets a
 * summary word, which indicates that some bit is set, and then signals the wait queue of the other agent.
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

const BITMAP_WORD_OFFSET = WAKE_SUMMARY_LENGTH >> 2;

/** Wakes the stream jobs of one agent. Each thread has a separate instance for each agent. */
export class StreamWakes {
  /** The wait queue on which the agent sleeps. A signal on it wakes the agent. */
  waitQueue: WaitQueue = NO_WAIT_QUEUE;
  /** The jobs of the agent's streams, by slot index. Empty unless the agent runs in this thread. */
  readonly #jobs: (Job | undefined)[] = [];
  readonly #words: Int32Array;
  readonly #summaryIndex: number;

  constructor(memory: SharedArrayBuffer, agent: StreamAgent) {
    this.#words = stateBuffer(memory).int32;
    this.#summaryIndex = wakeAreaOffset(memory, agent) >> 2;
  }

  /**
   * The agent calls this to register the job of a stream.
   *
   * @param job the stream's job, or undefined when the stream is gone.
   * @cold
   */
  set(slotIndex: number, job: Job | undefined): void {
    while (this.#jobs.length < slotIndex) {
      this.#jobs.push(undefined);
    }
    this.#jobs[slotIndex] = job;
  }

  /** Wakes the job of the stream in this slot. Call it after writing all changes to the shared state. */
  wake(slotIndex: number): void {
    const job = slotIndex < this.#jobs.length ? this.#jobs[slotIndex] : undefined;
    if (job === undefined) {
      Atomics.or(this.#words, this.#summaryIndex + BITMAP_WORD_OFFSET + (slotIndex >> 5), 1 << slotIndex);
      Atomics.store(this.#words, this.#summaryIndex, 1);
      this.waitQueue.signal();
    } else {
      job.wake();
    }
  }

  /**
   * The agent calls this to wake the jobs of the streams whose bits other threads have set. The bits are cleared with
   * atomic exchanges, so that later loads can't be reordered before the clearing.
   */
  take(): void {
    const words = this.#words;
    if (words[this.#summaryIndex] === 0 || Atomics.exchange(words, this.#summaryIndex, 0) === 0) {
      return;
    }
    for (let firstSlotIndex = 0; firstSlotIndex < this.#jobs.length; firstSlotIndex += 32) {
      const index = this.#summaryIndex + BITMAP_WORD_OFFSET + (firstSlotIndex >> 5);
      for (let bits = words[index] === 0 ? 0 : Atomics.exchange(words, index, 0); bits !== 0; bits &= bits - 1) {
        this.#jobs[firstSlotIndex + 31 - Math.clz32(bits & -bits)]?.wake();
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

/**
 * Connects the wake-ups to the wait queues of the agents. If a driver has several threads, call this function in each
 * thread.
 *
 * @cold
 */
export function connectStreamWakes(memory: SharedArrayBuffer, file: WakeFile | undefined): void {
  for (const agent of STREAM_AGENTS) {
    streamWakes({ memory }, agent).waitQueue = namedWaitQueue(file, agent);
  }
}

/**
 * Returns how many bytes the sender or receiver may transfer before waking the conductor. This applies if the agent
 * sleeps between duty cycles. The conductor has nothing to do until the data has used up a part of the window. So the
 * agent reports its progress only in steps of this length, and at its next timer.
 *
 * @returns 0 if each message must be reported.
 */
export function conductorWakeStepLength(windowLength: number): number {
  return windowLength >= 32 * 1024 ? 4 * 1024 : 0;
}
