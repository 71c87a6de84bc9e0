// SPDX-License-Identifier: Apache-2.0
/**
 * Runs seeds in another process. A seed that terminates or blocks that process has failed, and the next one gets a new
 * process.
 */

import { Child } from '../support/child.ts';
import { type SeedOutcome, trySeed } from './run-seed.ts';

const SEED_LIMIT_MS = 300_000;
const HEARTBEAT_MESSAGE = 'alive';
const HEARTBEAT_INTERVAL_MS = 10_000;
/** A process that used less in an interval waits for nothing. */
const MIN_CPU_MS = 10;

export class SeedWorker {
  #child: Child | undefined;

  run(scenario: string, seed: number): Promise<SeedOutcome> {
    this.#child ??= new Child(process.argv[1] as string, ['--serve'], {
      execArgv: process.execArgv,
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      serialization: 'advanced',
    });
    const child = this.#child;
    const timer = setTimeout(() => child.signal('SIGTERM'), SEED_LIMIT_MS);
    return new Promise<SeedOutcome>((resolve, reject) => {
      child.process.on('message', (message) =>
        message === HEARTBEAT_MESSAGE ? timer.refresh() : resolve(message as SeedOutcome),
      );
      child.process.on('exit', (status, signal) => {
        this.#child = undefined;
        resolve({
          failure: `scenario=${scenario} seed=${seed} has ended or blocked its process: status=${status ?? signal}`,
        });
      });
      child.process.send([scenario, seed], (error) => error && reject(error));
    }).finally(() => {
      clearTimeout(timer);
      child.process.removeAllListeners('message').removeAllListeners('exit');
    });
  }

  close(): void {
    this.#child?.process.disconnect();
  }
}

/** The other end, in the forked process. */
export function serveSeeds(): void {
  process.on('message', async ([scenario, seed]: [string, number]) => {
    const timer = sendHeartbeat();
    process.send?.(await trySeed(scenario, seed));
    clearInterval(timer);
  });
}

/** On a busy machine a sound seed can take any time. So the limit applies to CPU time while the seed continues. */
function sendHeartbeat(): NodeJS.Timeout {
  const start = process.cpuUsage();
  let lastMs = 0;
  return setInterval(() => {
    const usedMs = process.cpuUsage(start).user / 1000;
    if (usedMs > lastMs + MIN_CPU_MS && usedMs < SEED_LIMIT_MS) {
      process.send?.(HEARTBEAT_MESSAGE);
    }
    lastMs = usedMs;
  }, HEARTBEAT_INTERVAL_MS);
}
