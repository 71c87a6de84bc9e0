// SPDX-License-Identifier: Apache-2.0
/**
 * What happened in a run: the last events for people, and a fingerprint of all of them, which is the same for the same
 * seed.
 */
import type { SimulatedWorld } from '@aeron/core/internal-testing';

const TRACE_LENGTH = Number(process.env['TRACE'] ?? 60);
const NS_PER_MS = 1e6;

export class RunLog {
  /** The last events, oldest first. */
  readonly trace: string[] = [];
  /** How often each thing happened. */
  readonly counts = new Map<string, number>();
  fingerprint = 0;
  readonly #world: SimulatedWorld;

  constructor(world: SimulatedWorld) {
    this.#world = world;
  }

  note(what: string, details = ''): void {
    this.counts.set(what, (this.counts.get(what) ?? 0) + 1);
    const line = `${(this.#world.nowNs / NS_PER_MS).toFixed(0)} ms ${what} ${details}`;
    for (let i = 0; i < line.length; i++) {
      this.fingerprint = (Math.imul(this.fingerprint, 31) + line.charCodeAt(i)) | 0;
    }
    this.trace.push(line);
    if (this.trace.length > TRACE_LENGTH) {
      this.trace.shift();
    }
  }
}
