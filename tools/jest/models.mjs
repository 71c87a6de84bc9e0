// SPDX-License-Identifier: Apache-2.0
/**
 * `npm run models -- --minutes 5 [--workers 1] [PATH…]` runs the model and property tests in rounds, each with a new
 * seed. It stops after a round that fails, or that ends after the given time.
 */
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { existsSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { parseArgs } from 'node:util';
import { findModels } from './find-models.cjs';

const root = join(import.meta.dirname, '..', '..');

try {
  process.exitCode = explore() ? 0 : 1;
} catch (error) {
  console.error(error.message);
  process.exitCode = 2;
}

function explore() {
  const options = { minutes: { type: 'string', default: '5' }, workers: { type: 'string', default: '2' } };
  const { values, positionals: paths } = parseArgs({ options, allowPositionals: true });
  if (!(Number(values.minutes) > 0 && Number.isFinite(Number(values.minutes)))) {
    throw new Error(`The time must be a number above 0: minutes=${values.minutes}`);
  }
  if (!/^[1-9]\d*$/.test(values.workers)) {
    throw new Error(`The number of workers must be an integer above 0: workers=${values.workers}`);
  }
  const models = findModels(root);
  const unknown = paths.find((path) => !models.some((model) => model.includes(path)));
  if (unknown !== undefined) {
    throw new Error(`No model or property test has this path: path=${unknown}`);
  }
  const files = models.filter((model) => paths.length === 0 || paths.some((path) => model.includes(path)));

  const startMs = performance.now();
  for (let round = 1, minutes = 0; minutes < Number(values.minutes); round++) {
    const seed = randomInt(2, 2 ** 30);
    console.log(`Round ${round} runs ${files.length} files with AERON_SIM_SEED=${seed}`);
    const failed = runRound(files, seed, values.workers);
    if (failed.length > 0) {
      console.log(`Round ${round} failed. To repeat that:`);
      console.log(failed.map((file) => `  AERON_SIM_SEED=${seed} npm test -- ${file}`).join('\n'));
      return false;
    }
    minutes = (performance.now() - startMs) / 60_000;
    console.log(`Round ${round} passed, after ${minutes.toFixed(1)} minutes in total.`);
  }
  return true;
}

/** @returns the files that failed. If jest itself failed, that is all of them. */
function runRound(files, seed, workers) {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'aeron-models-'));
  const report = join(directory.path, 'report.json');
  const command = [join(root, 'tools', 'bootstrap', 'run.mjs'), 'test', `--maxWorkers=${workers}`, '--json'];
  const { status } = spawnSync(process.execPath, [...command, `--outputFile=${report}`, '--runTestsByPath', ...files], {
    stdio: 'inherit',
    env: { ...process.env, AERON_SIM_SEED: String(seed), INIT_CWD: root },
  });
  const results = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).testResults : [];
  const failed = results.filter((result) => result.status === 'failed').map(({ name }) => relative(root, name));
  return status === 0 || failed.length > 0 ? failed : [files.join(' ')];
}
