// SPDX-License-Identifier: Apache-2.0
/** What an attack on a gateway costs its member, and an honest caller. */
import { ours } from '../contenders/contender.ts';
import { Program } from '../contenders/program.ts';
import type { AttackName } from '../programs/hostile/attacks.ts';
import type { Workload } from './workload.ts';

const TITLES: Readonly<Record<AttackName, string>> = {
  input: '1 MiB of empty objects, without permission',
  flood: '500 connections pipeline long heads, without a token',
  reads: 'four callers follow 1,000 topics and hang up, again and again',
  message: '400,000 empty maps for 300 event streams',
  bodies: 'ten callers without permissions send incomplete bodies',
};

export const attacks: readonly Workload[] = Object.entries(process.platform === 'linux' ? TITLES : {}).map(
  ([attack, title]) => ({
    group: 'Attacks',
    metrics: [
      { id: `attack.${attack}.memory`, name: `${title}: more memory`, unit: 'MiB', targets: { '': { atMost: 300 } } },
      { id: `attack.${attack}.p99`, name: '  p99 of an honest caller', unit: 'ms' },
      {
        id: `attack.${attack}.ratio`,
        name: '  that p99, divided by the one without the attack',
        unit: '×',
        targets: { '': { atMost: 5 } },
      },
    ].map((row) => ({ ...row, isHigherBetter: false })),
    isOursOnly: true,
    async run({ scale }) {
      const command = ours.program('hostile', { attack, windowMs: Math.round(2.5 * scale.windowMs) }, {});
      const result = await new Program({ ...command, plannedMs: 60_000 }).result();
      return Object.fromEntries(Object.entries(result).map(([key, value]) => [`attack.${attack}.${key}`, value]));
    },
  }),
);
