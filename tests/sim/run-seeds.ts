// SPDX-License-Identifier: Apache-2.0
/**
 * Runs consecutive seeds of a scenario, a fixed number or for as long as a time budget lasts, and adds up what
 * happened.
 */
import { type SeedOutcome, trySeed } from './run-seed.ts';

export interface SeedRange {
  /** First seed. The others follow it. */
  readonly first: number;
  /** Seeds to run at least. */
  readonly count: number;
  /** Further seeds start until this time has passed since the first one started. 0: no further seeds. */
  readonly budgetMs: number;
}

/** The sum of all seeds so far. */
export interface SeedTotals {
  seedCount: number;
  /** Failures in the order in which they were found. */
  readonly failures: { readonly seed: number; readonly message: string }[];
  messages: number;
  /** Bytes of payload that subscribers received and compared. */
  checkedLength: number;
  virtualMs: number;
  /** Action → how often it was carried out. */
  readonly actions: Map<string, number>;
}

/**
 * @param onSeed called after each seed, with the totals so far.
 * @param runners work in parallel, each on one seed at a time.
 * @throws what is no failure of a seed.
 */
export async function runSeeds(
  scenario: string,
  { first, count, budgetMs }: SeedRange,
  onSeed: (totals: SeedTotals) => void = () => undefined,
  runners: readonly (typeof trySeed)[] = [trySeed],
): Promise<SeedTotals> {
  const startMs = Date.now();
  const totals: SeedTotals = {
    seedCount: 0,
    failures: [],
    messages: 0,
    checkedLength: 0,
    virtualMs: 0,
    actions: new Map(),
  };
  let nextSeed = first;
  const work = async (run: typeof trySeed): Promise<void> => {
    while (nextSeed < first + count || Date.now() - startMs < budgetMs) {
      const seed = nextSeed++;
      add(totals, seed, await run(scenario, seed));
      onSeed(totals);
    }
  };
  await Promise.all(runners.map(work));
  return totals;
}

function add(totals: SeedTotals, seed: number, outcome: SeedOutcome): void {
  totals.seedCount++;
  if ('failure' in outcome) {
    totals.failures.push({ seed, message: outcome.failure });
    return;
  }
  const { summary } = outcome;
  totals.messages += summary.messages;
  totals.checkedLength += summary.checkedLength;
  totals.virtualMs += summary.virtualMs;
  for (const [name, times] of summary.actions) {
    totals.actions.set(name, (totals.actions.get(name) ?? 0) + times);
  }
}
