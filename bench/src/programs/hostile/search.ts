// SPDX-License-Identifier: Apache-2.0
/**
 * Searches for the attacks that cost a member the most time and memory for each byte that is sent. It starts with the
 * known attacks. Then it generates random ones, and varies the most costly ones.
 */
import { SeededRandom } from '@aeron/core/internal-testing';
import { ATTACKS, type AttackName } from './attacks.ts';
import { type RoundPlan, runRound } from './round.ts';

const WINDOW_MS = 6000;
const MAX_GROWTH_MIB = 300;
/** This bound finds stalls on any machine. The benchmark has the finer target. */
const MAX_P99_MS = 3000;
const NAMES = Object.keys(ATTACKS) as AttackName[];
const KNOWN_PLANS: readonly RoundPlan[] = [
  ...NAMES.map((attack) => ({ attack })),
  { attack: 'input', choices: { name: 'mallory', way: 'webSocket', count: 55_000 }, hasFailover: true },
  { attack: 'input', choices: { name: 'mallory', way: 'webSocket', call: 'filter', shape: 'chain' } },
  { attack: 'input', choices: { way: 'webSocket', shape: 'integerNames' } },
  { attack: 'flood', choices: { kind: 'chunks' } },
  { attack: 'flood', choices: { kind: 'halfHandshake', socketCount: 4000 }, hasTls: true },
];

/** Runs one round, and prints it. */
export async function evaluate(plan: RoundPlan) {
  const { figures, faults } = await runRound({ isRepeated: true, ...plan }, WINDOW_MS);
  const { growthMiB, p99Ms, quietP99Ms, sentBytes } = figures;
  if (growthMiB > MAX_GROWTH_MIB || p99Ms > MAX_P99_MS) {
    faults.push(`the attack costs too much: maxGrowthMiB=${MAX_GROWTH_MIB} maxP99Ms=${MAX_P99_MS}`);
  }
  const details = Object.entries(figures).map(([name, figure]) => `${name}=${Math.round(figure)}`);
  console.log(
    [`--plan '${JSON.stringify(plan)}'`, details.join(' '), ...faults.map((text) => `FAULT: ${text}`)].join('\n  '),
  );
  const impact = growthMiB / MAX_GROWTH_MIB + Math.max(0, p99Ms - quietP99Ms) / MAX_P99_MS;
  // One MiB is added to the bytes sent. Otherwise noise would give the highest score to an attack that sends nothing.
  return { plan, isFault: faults.length > 0, impactPerMiB: impact / (1 + sentBytes / 1024 ** 2) };
}

/** @returns whether no attack had a harmful effect. */
export async function search(seed: number, minutes: number): Promise<boolean> {
  console.log(`seed=${seed}`);
  const seeds = new SeededRandom(seed);
  const results: Awaited<ReturnType<typeof evaluate>>[] = [];
  for (const endMs = performance.now() + 60_000 * minutes; performance.now() < endMs;) {
    const random = seeds.fork();
    const parent = random.chance(0.5) ? results[random.nextInt(4)]?.plan : undefined;
    results.push(await evaluate(KNOWN_PLANS[results.length] ?? draw(random, parent)));
    results.sort((a, b) => b.impactPerMiB - a.impactPerMiB);
  }
  const faultCount = results.filter(({ isFault }) => isFault).length;
  console.log(
    `seed=${seed} rounds=${results.length} faults=${faultCount} mostCostly=${JSON.stringify(results[0]?.plan)}`,
  );
  return faultCount === 0;
}

/** Draws a new plan, or changes about a third of the choices of another. */
function draw(random: SeededRandom, parent: RoundPlan | undefined): RoundPlan {
  // Inputs and floods have far more variants than the other attacks.
  const attack = parent?.attack ?? random.pick<AttackName>(random.chance(0.5) ? NAMES : ['input', 'flood']);
  const drawn = Object.entries(ATTACKS[attack].parameters)
    .filter(() => parent === undefined || random.chance(1 / 3))
    .map(([name, choices]) => [name, random.pick(choices)]);
  const choices = { ...parent?.choices, ...Object.fromEntries(drawn) };
  return { attack, choices, hasTls: random.chance(0.25), hasFailover: random.chance(0.25) };
}
