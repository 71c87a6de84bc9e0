// SPDX-License-Identifier: Apache-2.0
/**
 * Follows README.md literally: runs its code blocks one after the other in a fresh clone of the last commit, and
 * measures the time. This installs from the registry, so it is a step of the release check. In CI, `docs-transport`
 * runs the same blocks without a fresh clone.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Block, readBlocks } from '../support/markdown.ts';
import { PageRunner } from '../support/page-runner.ts';

const MINUTE_MS = 60_000;
const TIMEOUT_MS = 5 * MINUTE_MS;
/** Takes longer than the limit. It is a separate step of CI. */
const STEP_OF_ITS_OWN = 'npm test';

const root = join(__dirname, '..', '..');
const directory = mkdtempSync(join(tmpdir(), 'aeron-readme-'));
const clone = join(directory, 'aeron');
const sharedMemory = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
const aeronDirectory = mkdtempSync(join(sharedMemory, 'aeron-readme-'));

/** The environment of a new shell, without variables of npm and jest, and with its own driver directory. */
function readerEnvironment(): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD$|NODE_ENV$|JEST_)/.test(name));
  return { ...Object.fromEntries(own), AERON_DIR: join(aeronDirectory, 'driver') };
}

describe('README.md', () => {
  const blocks = readBlocks(join(root, 'README.md'));
  let runner: PageRunner;
  let startMs = 0;

  beforeAll(() => {
    execFileSync('git', ['clone', '--quiet', root, clone]);
    runner = new PageRunner(clone, { environment: readerEnvironment(), limitMs: TIMEOUT_MS });
    startMs = Date.now();
  });

  afterAll(async () => {
    await runner.close();
    rmSync(directory, { recursive: true, force: true });
    rmSync(aeronDirectory, { recursive: true, force: true });
  });

  for (const block of blocks) {
    it(`line ${block.line} ${block.language}`, () => runner.run(withoutOwnStep(block)), 2 * TIMEOUT_MS);
  }

  it('gets two processes to exchange a message within five minutes', () => {
    const elapsedMs = Date.now() - startMs;
    console.log(`README followed in ${Math.round(elapsedMs / 1000)} s, installation and build included`);
    expect(runner.output).toContain('Hello from another process');
    expect(elapsedMs).toBeLessThan(TIMEOUT_MS);
  });

  it('omits only what CI runs in a separate step', () => {
    expect(blocks.filter(({ notRun }) => notRun !== undefined)).toEqual([]);
    const ci = readFileSync(join(root, 'tools', 'ci', 'steps.mjs'), 'utf8');
    expect(ci).toContain(`'${STEP_OF_ITS_OWN}'`);
  });
});

function withoutOwnStep(block: Block): Block {
  const lines = block.text.split('\n').filter((line) => line.split('#')[0]?.trim() !== STEP_OF_ITS_OWN);
  return { ...block, text: lines.join('\n') };
}
