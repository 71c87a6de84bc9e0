// SPDX-License-Identifier: Apache-2.0
/**
 * Kills members of a real cluster as often as you want, if you like on slow disks. Build the packages first:
 *
 *     npm run script -- tests/cluster/kill/main.ts --kills 100 [--sync-delay-ms 700]
 */
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { killMembers, type Victim } from './kill-members.ts';

const SLOW_DISK = fileURLToPath(new URL('../programs/slow-disk.cjs', import.meta.url));
const TURNS: readonly Victim[] = ['leader', 'leader', 'follower', 'leader', 'follower', 'leader', 'all'];

const { values } = parseArgs({
  options: { kills: { type: 'string', default: '10' }, 'sync-delay-ms': { type: 'string' } },
});
const victims = Array.from({ length: Number(values.kills) }, (_, i) => TURNS[i % TURNS.length] as Victim);
const delayMs = values['sync-delay-ms'];
const environment = delayMs === undefined ? {} : { SYNC_DELAY_MS: delayMs, NODE_OPTIONS: `--require "${SLOW_DISK}"` };
await killMembers(victims, (line) => console.log(line), { environment });
console.log(`the cluster has survived ${victims.length} kills`);
