// SPDX-License-Identifier: Apache-2.0
/**
 * Writes lines to standard output or standard error from any thread, without blocking or throwing. Node's own streams
 * can't be used: they queue without limit, block on files and terminals, crash the process after an error, and need the
 * main thread.
 */

import { constants, fstatSync, openSync, writeSync } from 'node:fs';
import { Queue, realTime } from '@aeron/base/internal';
import { type WriteResult, WriterThread } from './writer-thread.ts';

const MAX_QUEUED_BYTES = 1024 * 1024;
const RETRY_MS = 100;
/** Maximum time that an exiting thread waits for a slow reader to accept the remaining output. */
const EXIT_WAIT_MS = 500;
const NEWLINE = 0x0a;

interface QueuedText {
  bytes: Uint8Array;
  /** How many lines are lost if this entry is dropped. For a notice about dropped lines, those lines count too. */
  readonly lineCount: number;
}

class NonBlockingOutput {
  readonly #descriptor: number;
  /** The thread that performs blocking writes. Undefined if writes can't block, or if the thread can't run. */
  #writer: WriterThread | undefined;
  readonly #queue = new Queue<QueuedText>();
  #queuedBytes = 0;
  #droppedCount = 0;
  #state: 'IDLE' | 'WRITING' | 'WAITING' = 'IDLE';
  /** Whether the output ends in the middle of a line, as it can when the disk fills up. */
  #isMidLine = false;

  /** @param mayBlock if true, a dedicated thread does the writing. */
  constructor(descriptor: number, mayBlock: boolean) {
    this.#descriptor = descriptor;
    this.#writer = mayBlock ? this.#startWriter() : undefined;
  }

  /** Queues a line. @param formatDropNotice formats the notice to write first if earlier lines were dropped. */
  write(line: string, formatDropNotice: (count: number) => string): void {
    if (this.#queuedBytes >= MAX_QUEUED_BYTES) {
      this.#droppedCount++;
      return;
    }
    const lineEnd = this.#isMidLine && this.#queue.length === 0 ? '\n' : '';
    const loss = this.#droppedCount === 0 ? '' : `${formatDropNotice(this.#droppedCount)}\n`;
    const bytes = new TextEncoder().encode(`${lineEnd}${loss}${line}\n`);
    this.#queue.push({ bytes, lineCount: this.#droppedCount + 1 });
    this.#queuedBytes += bytes.length;
    this.#droppedCount = 0;
    if (this.#state === 'IDLE') {
      this.#drain();
    }
  }

  /** Writes the remaining output without the event loop. */
  flushAtExit(): void {
    if (this.#state === 'WRITING' && !this.#writer?.reclaimWrite(EXIT_WAIT_MS)) {
      this.#queue.shift();
    }
    const sleeper = new Int32Array(new SharedArrayBuffer(4));
    for (let waitedMs = 0; !this.#writeNow() && waitedMs < EXIT_WAIT_MS; waitedMs += 10) {
      Atomics.wait(sleeper, 0, 0, 10);
    }
  }

  #startWriter(): WriterThread | undefined {
    const onResult = (result: WriteResult): void => {
      const first = this.#queue.at(0);
      if (first === undefined || this.#onResult(first, result)) {
        this.#drain();
      } else {
        this.#retryLater();
      }
    };
    const onFailure = (): void => {
      this.#writer = undefined;
      this.#drain();
    };
    try {
      return new WriterThread(this.#descriptor, onResult, onFailure);
    } catch {
      return undefined; // Node's permission model can forbid threads
    }
  }

  #drain(): void {
    const first = this.#queue.at(0);
    this.#state = 'IDLE';
    if (first !== undefined && this.#writer !== undefined) {
      this.#state = 'WRITING';
      this.#writer.write(first.bytes);
    } else if (!this.#writeNow()) {
      this.#retryLater();
    }
  }

  #retryLater(): void {
    this.#state = 'WAITING';
    realTime.setTimeout(() => this.#drain(), RETRY_MS).unref();
  }

  /** Writes the queued lines in this thread. @returns false if a write would have blocked. */
  #writeNow(): boolean {
    for (let first = this.#queue.at(0); first !== undefined; first = this.#queue.at(0)) {
      const { bytes } = first;
      if (
        !this.#onResult(
          first,
          resultOrError(() => writeSync(this.#descriptor, bytes)),
        )
      ) {
        return false;
      }
    }
    return true;
  }

  /** Updates the queue after a write. @returns false if the write would have blocked. */
  #onResult(first: QueuedText, result: WriteResult): boolean {
    if (typeof result === 'number' ? result === 0 : result.code === 'EAGAIN') {
      return false;
    }
    if (typeof result === 'number') {
      this.#isMidLine = first.bytes[result - 1] !== NEWLINE;
      this.#queuedBytes -= result;
      first.bytes = first.bytes.subarray(result);
      if (first.bytes.length === 0) {
        this.#queue.shift();
      }
    } else {
      this.#droppedCount += this.#queue.take().reduce((sum, { lineCount }) => sum + lineCount, 0);
      this.#queuedBytes = 0;
    }
    return true;
  }
}

/** The outputs of this thread, by descriptor and by file. Descriptors of the same file share a queue, to keep order. */
const outputs = new Map<number | string, NonBlockingOutput>();

export function standardOutput(descriptor: 1 | 2): NonBlockingOutput {
  let output = outputs.get(descriptor);
  if (output === undefined) {
    const info = fstatSync(descriptor, { bigint: true });
    const file = info.ino === 0n ? descriptor : `${info.dev}:${info.ino}`;
    output = outputs.get(file) ?? open(descriptor, info.isFile(), info.isFIFO() || info.isSocket());
    outputs.set(descriptor, output).set(file, output);
  }
  return output;
}

function open(descriptor: 1 | 2, isFile: boolean, isPipe: boolean): NonBlockingOutput {
  // Reopening a pipe or terminal through /proc gives a private descriptor that other processes can't switch back to
  // blocking mode. This works only on Linux. Elsewhere the path could name an unrelated file, which would get the log.
  const flags = constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY;
  const canReopen = !isFile && process.platform === 'linux';
  const reopenedFd = canReopen ? resultOrError(() => openSync(`/proc/self/fd/${descriptor}`, flags)) : undefined;
  // If reopening failed, rely on Node, which makes a pipe or a socket non-blocking when it creates the stream.
  const isNonBlocking = (): boolean =>
    isPipe && process.platform !== 'win32' && process[descriptor === 1 ? 'stdout' : 'stderr'] !== undefined;
  const output =
    typeof reopenedFd === 'number'
      ? new NonBlockingOutput(reopenedFd, false)
      : new NonBlockingOutput(descriptor, !isNonBlocking());
  process.once('exit', () => output.flushAtExit());
  return output;
}

function resultOrError(call: () => number): number | NodeJS.ErrnoException {
  try {
    return call();
  } catch (error) {
    return error as NodeJS.ErrnoException;
  }
}
