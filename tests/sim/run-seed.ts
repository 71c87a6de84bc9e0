// SPDX-License-Identifier: Apache-2.0
/** Runs one seed of a scenario, and reports a failure with all details. */
import { drawSettings } from '../settings/draw.ts';
import type { Properties } from '../settings/row.ts';
import { SCENARIOS, type SimulatedRun } from './scenarios.ts';
import type { RunSummary } from './simulation.ts';

class SeedFailure extends Error {
  override readonly name = 'SeedFailure';
  readonly seed: number;

  constructor(scenario: string, seed: number, simulation: SimulatedRun, drawn: Properties, cause: unknown) {
    const reason = cause instanceof Error ? (cause.stack ?? cause.message) : String(cause);
    const atMs = (simulation.world.nowNs / 1e6).toFixed(3);
    super(
      `scenario=${scenario} seed=${seed} at ${atMs} ms of virtual time: ${reason}\n` +
        `What happened last:\n  ${simulation.trace.join('\n  ')}\n` +
        `Its settings: AERON_DRAWN='${JSON.stringify(drawn)}'\n` +
        `To repeat it: npm run sim -- --scenario ${scenario} --seed ${seed}`,
      { cause },
    );
    this.seed = seed;
  }
}

/** Plain data, so that it can come from another process. */
export type SeedOutcome = { readonly summary: RunSummary } | { readonly failure: string };

export async function trySeed(scenario: string, seed: number): Promise<SeedOutcome> {
  try {
    return { summary: await runSeed(scenario, seed) };
  } catch (error) {
    if (error instanceof SeedFailure) {
      return { failure: error.message };
    }
    throw error;
  }
}

/** @throws SeedFailure if an invariant is broken or an error is thrown. */
export async function runSeed(
  scenario: string,
  seed: number,
  drawn = drawSettings(seed, scenario === 'settings' ? 'simulated' : 'faults'),
): Promise<RunSummary> {
  const makeRun = SCENARIOS[scenario];
  if (makeRun === undefined) {
    throw new RangeError(`scenario=${scenario} is none of ${Object.keys(SCENARIOS).join(', ')}`);
  }
  const simulation = makeRun(seed);
  try {
    return await simulation.run(drawn);
  } catch (error) {
    throw new SeedFailure(scenario, seed, simulation, drawn, error);
  }
}
