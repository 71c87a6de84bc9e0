// SPDX-License-Identifier: Apache-2.0
/** Runs the sample programs as users do, each in its own process. */
import { join } from 'node:path';
import { Child } from './child.ts';

export const SAMPLES_DIRECTORY = join(__dirname, '..', '..', 'samples', 'dist');

const running = new Set<Sample>();

/** Kills the samples that a failed test has left. */
export function killSamples(): void {
  for (const child of running) {
    child.signal('SIGKILL');
  }
}

/** A running sample. */
export class Sample extends Child {
  constructor(name: string, args: readonly string[], environment: Record<string, string> = {}) {
    super(join(SAMPLES_DIRECTORY, `${name}.js`), args, { stdin: 'ignore', env: { ...process.env, ...environment } });
    running.add(this);
    this.process.once('close', () => running.delete(this));
  }

  get status(): Promise<number | null> {
    return this.ended.then(({ code }) => code);
  }

  /** Presses Ctrl-C. @returns the exit code. */
  interrupt(): Promise<number | null> {
    this.signal('SIGINT');
    return this.status;
  }
}
