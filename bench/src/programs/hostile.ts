// SPDX-License-Identifier: Apache-2.0
/**
 * Attacks real members: `npm run hostile -- --minutes 10 --seed 1`. It first compares the costs at each input path,
 * which is all that `--minutes 0` does. Each further round prints a `--plan` that reproduces it.
 */
import { randomInt } from 'node:crypto';
import { parseArgs } from 'node:util';
import { compareCosts } from './hostile/costs.ts';
import { runAttacker } from './hostile/round.ts';
import { evaluate, search } from './hostile/search.ts';
import { runMember } from './hostile/victim.ts';

const TEXT = { type: 'string' } as const;
const options = { minutes: TEXT, seed: TEXT, plan: TEXT, member: TEXT, attacker: TEXT };
const { values } = parseArgs({ options });
process.on('disconnect', () => process.exit(1));

if (values.member !== undefined) {
  await runMember(JSON.parse(values.member));
} else if (values.attacker !== undefined) {
  await runAttacker(JSON.parse(values.attacker));
} else if (values.plan !== undefined) {
  process.exitCode = (await evaluate(JSON.parse(values.plan))).isFault ? 1 : 0;
} else {
  const [seed, minutes] = [Number(values.seed ?? randomInt(2 ** 31)), Number(values.minutes ?? 10)];
  if (!(Number.isInteger(seed) && minutes >= 0)) {
    throw new Error(`expected a whole seed, and minutes from 0 on: seed=${values.seed} minutes=${values.minutes}`);
  }
  const results = [await compareCosts(), minutes === 0 || (await search(seed, minutes))];
  process.exitCode = results.every(Boolean) ? 0 : 1;
}
