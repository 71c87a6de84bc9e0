// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run script -- tests/sim/releases/main.ts record` writes the data of the newest feature level. It rejects a level
 * that a release has. `replay` starts a member from that data.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { SUPPORTED_LEVELS } from '@aeron/cluster/config/feature-levels';
import { SUMS_PATH } from '../released/stored.ts';
import { replicatedConstants } from './constants.ts';
import { record, replay } from './recording.ts';

const [, , command] = process.argv;
const stem = `tests/sim/releases/data/feature-level-${SUPPORTED_LEVELS.newestLevel}`;

if (command === 'record') {
  if (readFileSync(SUMS_PATH, 'utf8').includes(`${stem}.json.br`)) {
    throw new Error(`a released feature level is never recorded again, so raise newestLevel: path=${stem}.json.br`);
  }
  rmSync(`${stem}.json.br`, { force: true });
  writeFileSync(`${stem}.txt`, `${replicatedConstants('.').join('\n')}\n`);
  await record(`${stem}.json.br`);
} else if (command === 'replay') {
  await replay(`${stem}.json.br`, 'killed');
} else {
  throw new Error(`expected record or replay: command=${command}`);
}
