// SPDX-License-Identifier: Apache-2.0
/** Simulated runs of a driver and its clients over IPC, and the program behind `npm run sim`. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { runSeed } from './run-seed.ts';
import { runSeeds } from './run-seeds.ts';

const BUDGET_MS = 10_000;
/** Enough for every rare action to occur. */
const SEEDS_MIN = 100;
const TSX = join(__dirname, '..', '..', 'node_modules', 'tsx', 'dist', 'cli.mjs');

jest.setTimeout(240_000);

/** Runs the program. @returns its exit status and its output. */
function simulate(...args: string[]): Promise<{ status: number | null; output: string }> {
  const child = spawn(process.execPath, [TSX, join(__dirname, 'main.ts'), ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += chunk;
    });
  }
  return new Promise((resolve) => child.on('close', (status) => resolve({ status, output })));
}

describe('a driver and its clients over IPC', () => {
  it('keep all invariants while clients and the driver fail at random', async () => {
    const range = { first: 1, count: SEEDS_MIN, budgetMs: BUDGET_MS };
    const { seedCount, failures, messages, checkedLength, actions } = await runSeeds('ipc', range);
    expect(failures).toEqual([]);
    // The runs prove something only if enough data was checked and each rare action occurred.
    expect(messages).toBeGreaterThan(50 * seedCount);
    expect(checkedLength).toBeGreaterThan(100_000 * seedCount);
    const rare = ['driver dies', 'driver stops', 'kill client in a claim', 'kill client in a command', 'revoke'];
    expect(rare.filter((name) => !actions.has(name))).toEqual([]);
  });

  it('count clients as timed out if the driver reads their close only after the liveness timeout', async () => {
    // Two clients close during the first of two pauses of the driver. Together the pauses exceed the timeout.
    await expect(runSeed('ipc', 1798333861788)).resolves.toBeDefined();
  });

  it('count no timeout for a client whose only request is refused after it has stopped', async () => {
    // The disk fills up before the driver has created the client's publication.
    await expect(runSeed('ipc', 1798349811054)).resolves.toBeDefined();
  });

  it('repeat a run exactly for the same seed, and differ for another seed', async () => {
    const [once, again] = [await runSeed('ipc', 42), await runSeed('ipc', 42)];
    expect(again).toEqual(once);
    expect((await runSeed('ipc', 43)).fingerprint).not.toBe(once.fingerprint);
  });
});

describe('npm run sim', () => {
  it('runs the seeds that it is asked for, and says how many passed', async () => {
    const { status, output } = await simulate('--scenario', 'ipc', '--seeds', '3', '--first', '7');
    expect(output).toContain('ipc: 3 of 3 seeds from 7 passed');
    expect(status).toBe(0);
  });

  it('runs as many seeds as a time budget allows', async () => {
    const { status, output } = await simulate('--scenario', 'ipc', '--minutes', '0.02');
    expect(output).toMatch(/ipc: (\d+) of \1 seeds from 1 passed/);
    expect(status).toBe(0);
  });

  it('prints its usage for invalid arguments', async () => {
    const { status, output } = await simulate('--scenario', 'pigeons');
    expect(status).toBe(2);
    expect(output).toContain('--minutes N');
  });
});
