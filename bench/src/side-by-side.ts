// SPDX-License-Identifier: Apache-2.0
/** Compares on a machine whose speed changes within seconds: many short turns, and ratios only within a round. */
import type { Values } from './contenders/program.ts';
import { median } from './report/samples.ts';
import { namedValue } from './workloads/workload.ts';

interface Player {
  readonly name: string;
  /** @returns costs: less is better. */
  measure(): Promise<Values>;
}

interface Turns {
  readonly name: string;
  readonly rounds: readonly Values[];
}

/** Every other round runs backwards, so that nobody is always first. */
export async function takeTurns(players: readonly Player[], roundCount: number): Promise<Turns[]> {
  const results = players.map((player) => ({ ...player, rounds: [] as Values[] }));
  for (let round = 0; round < roundCount; round++) {
    for (const { measure, rounds } of round % 2 === 0 ? results : results.toReversed()) {
      rounds.push(await measure());
    }
  }
  return results;
}

/**
 * A row for each cost. A cell has the median cost, then how many times as good as the first player: median and
 * quartiles.
 */
export function describeTurns(results: readonly Turns[]): Record<string, Record<string, string>> {
  const baseline = results[0]?.rounds ?? [];
  const cell = (rounds: readonly Values[], cost: string): string => {
    const values = rounds.map((round) => namedValue(round, cost));
    const ratios = values.map((value, round) => namedValue(baseline[round] ?? {}, cost) / value).sort((a, b) => a - b);
    const [low, middle, high] = [1, 2, 3].map((quarter) => ratios[(ratios.length * quarter) >> 2]?.toFixed(2));
    const typical = String(Number(median(values).toPrecision(3)));
    return rounds === baseline ? typical : `${typical}: ${middle}x (${low} to ${high})`;
  };
  const row = (cost: string) => Object.fromEntries(results.map(({ name, rounds }) => [name, cell(rounds, cost)]));
  return Object.fromEntries(Object.keys(baseline[0] ?? {}).map((cost) => [cost, row(cost)]));
}
