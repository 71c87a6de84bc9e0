// SPDX-License-Identifier: Apache-2.0
/** Prints the progress of a long-running command every 2 s. A command that finishes sooner prints nothing. */
import { printable } from '@aeron/base/internal';
import type { Clock } from '../platform/platform.ts';

const PRINT_INTERVAL_NS = 2e9;
const BYTES_PER_MIB = 1024 * 1024;

export class Progress {
  /** The total number of bytes processed. Callers use the growth of this number to detect progress. */
  workLength = 0;
  readonly #clock: Clock;
  readonly #print: (line: string) => void;
  #nextPrintNs = 0;
  #stage: { readonly name: string; totalLength: number; doneLength: number } | undefined;

  constructor(clock: Clock, print: (line: string) => void) {
    this.#clock = clock;
    this.#print = print;
  }

  begin(name: string, totalLength = 0): void {
    this.#stage = { name, totalLength, doneLength: 0 };
    this.#nextPrintNs = this.#clock.nanoTime() + PRINT_INTERVAL_NS;
  }

  /** Adds to the expected total of the current stage. */
  expect(length: number): void {
    if (this.#stage !== undefined) {
      this.#stage.totalLength += length;
    }
  }

  end(): void {
    this.#stage = undefined;
  }

  readonly advance = (length: number): void => {
    this.workLength += length;
    const stage = this.#stage;
    if (stage === undefined || length === 0) {
      return;
    }
    stage.doneLength += length;
    // 100% is never printed, because the total may still grow.
    if (stage.doneLength < stage.totalLength && this.#clock.nanoTime() >= this.#nextPrintNs) {
      this.#nextPrintNs = this.#clock.nanoTime() + PRINT_INTERVAL_NS;
      const [done, total] = [stage.doneLength / BYTES_PER_MIB, stage.totalLength / BYTES_PER_MIB];
      const suffix = Number.isFinite(total)
        ? `of ${total.toFixed(1)} MiB (${Math.floor((100 * done) / total)}%)`
        : 'MiB';
      this.#print(`${stage.name}: ${done.toFixed(1)} ${suffix}`);
    }
  };
}

/** Prints a progress line to standard error, but only if that is a terminal, so that scripts never see it. */
export function printOnTerminal(line: string): void {
  if (process.stderr.isTTY) {
    process.stderr.write(`${printable(line)}\n`);
  }
}
