// SPDX-License-Identifier: Apache-2.0
/** The load with which topic throughput is measured. */
import type { Log } from './logs.ts';

export const MESSAGE_LENGTH = 256;
export const IN_FLIGHT = 1000;
export const BACKLOG_COUNT = 30_000;
const message = Buffer.alloc(MESSAGE_LENGTH, 1);

/** Repeats a job for at least this time. @returns thousands of messages a second. */
export async function rateOf(durationMs: number, job: () => Promise<number>): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  do {
    count += await job();
  } while (performance.now() - startMs < durationMs);
  return count / (performance.now() - startMs);
}

export async function publishWhile(
  log: Pick<Log, 'publish'>,
  inFlight: number,
  shouldContinue: () => boolean,
): Promise<number> {
  let count = 0;
  const loop = async (): Promise<void> => {
    for (; shouldContinue(); count++) {
      await log.publish(message);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, loop));
  return count;
}
