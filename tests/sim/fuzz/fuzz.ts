// SPDX-License-Identifier: Apache-2.0
/**
 * Fuzzing in rounds. Each round has its own agents and a seed that reproduces it. After each round the memory is
 * measured, because everything that the round has used must be free again.
 */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expectThat } from '../model/expect.ts';
import { fuzzClient } from './client-fuzz.ts';
import { fuzzCommands } from './command-fuzz.ts';
import { fuzzGossip } from './gossip-fuzz.ts';
import { fuzzHandshake } from './handshake-fuzz.ts';
import { fuzzReceiver } from './receiver-fuzz.ts';
import { fuzzSender } from './sender-fuzz.ts';

/** Frames and commands of a round. */
const ROUND_LENGTH = 200_000;
/** A command takes hundreds of times as long as a frame, because it creates files, counters and timeouts. */
const SHARES = [
  { name: 'receiver', share: 0.6, fuzz: fuzzReceiver },
  { name: 'sender', share: 0.335, fuzz: fuzzSender },
  { name: 'gossip', share: 0.05, fuzz: fuzzGossip },
  { name: 'handshake', share: 0.01, fuzz: fuzzHandshake },
  { name: 'commands', share: 0.005, fuzz: fuzzCommands },
] as const;
/** Each round ends with this many moves of the hostile client. */
const HOSTILE_MOVE_COUNT = 60;
/** The first rounds allocate what stays: code, tables, and caches of the engine. */
const WARM_UP_ROUNDS = 2;
const COLLECTIONS_LIMIT = 20;
const GROWTH_LIMIT = 48 * 1024 * 1024;

export class FuzzFailure extends Error {
  constructor(seed: number, part: string, cause: unknown) {
    const problem = cause instanceof Error ? cause.stack : String(cause);
    super(
      `${part} failed with seed=${seed}: ${problem}\nTo repeat it: npm run sim -- --fuzz ${ROUND_LENGTH} --first ${seed}`,
    );
  }
}

/** How much to fuzz. */
export interface FuzzBudget {
  /** Frames and commands to send at least, rounded up to whole rounds. */
  readonly count: number;
  /** Further rounds start until this time has passed. */
  readonly budgetMs: number;
}

export interface FuzzResult {
  /** Frames and commands that were sent. */
  readonly count: number;
  readonly rounds: number;
  /** Bytes by which the used memory has grown after the first rounds. */
  readonly grownBy: number;
}

/** Runs one round. @throws FuzzFailure */
export function fuzzRound(seed: number, count: number): void {
  for (const { name, share, fuzz } of SHARES) {
    try {
      fuzz(seed, Math.ceil(count * share));
    } catch (error) {
      throw new FuzzFailure(seed, name, error);
    }
  }
}

/**
 * Runs rounds with the seeds `first`, `first + 1` and so on.
 *
 * @param onRound called after each round, with the number of frames and commands so far.
 * @throws FuzzFailure
 */
export async function fuzz(
  first: number,
  { count, budgetMs }: FuzzBudget,
  onRound: (done: number) => void = () => undefined,
): Promise<FuzzResult> {
  const endMs = Date.now() + budgetMs;
  let usedAtFirst = 0;
  let grownBy = 0;
  let rounds = 0;
  while (rounds * ROUND_LENGTH < count || Date.now() < endMs) {
    const seed = first + rounds;
    fuzzRound(seed, ROUND_LENGTH);
    await fuzzClient(seed, HOSTILE_MOVE_COUNT).catch((error) => {
      throw new FuzzFailure(seed, 'hostile client', error);
    });
    const isWarmUp = rounds < WARM_UP_ROUNDS;
    rounds++;
    const used = await usedMemory(isWarmUp ? 0 : usedAtFirst + GROWTH_LIMIT);
    if (isWarmUp) {
      usedAtFirst = used;
    }
    grownBy = used - usedAtFirst;
    expectThat(
      grownBy <= GROWTH_LIMIT,
      () => `memory grows: by=${grownBy} bytes in ${rounds} rounds seed=${first + rounds - 1}`,
    );
    onRound(rounds * ROUND_LENGTH);
  }
  return { count: rounds * ROUND_LENGTH, rounds, grownBy };
}

/** @returns bytes in use after garbage collection. For large buffers the engine needs several collections. */
async function usedMemory(limit: number): Promise<number> {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  let used = Number.POSITIVE_INFINITY;
  for (let turn = 0; turn < COLLECTIONS_LIMIT && used > limit; turn++) {
    await new Promise((resolve) => setTimeout(resolve, turn));
    collect();
    const { heapUsed, external } = process.memoryUsage();
    used = heapUsed + external;
  }
  return used;
}
