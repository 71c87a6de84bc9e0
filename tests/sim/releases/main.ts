// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run script -- tests/sim/releases/main.ts record` writes the data of the newest feature level. Do that only while
 * no release has this level. `replay` starts a member from that data.
 */
import { writeFileSync } from 'node:fs';
import { SUPPORTED_LEVELS } from '@aeron/cluster/config/feature-levels';
import { replicatedConstants } from './constants.ts';
import { record, replay } from './recording.ts';

const [, , command] = process.argv;
const stem = `tests/sim/releases/data/feature-level-${SUPPORTED_LEVELS.newestLevel}`;

if (command === 'record') {
  writeFileSync(`${stem}.txt`, `${replicatedConstants('.').join('\n')}\n`);
  await record(`${stem}.json.br`);
} else if (command === 'replay') {
  await replay(`${stem}.json.br`, 'killed');
} else {
  throw new Error(`expected record or replay: command=${command}`);
}
