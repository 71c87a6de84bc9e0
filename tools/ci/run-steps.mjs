// SPDX-License-Identifier: Apache-2.0
/** Runs the steps of CI and adds up the results. Plain JavaScript: it runs before anything is installed. */
import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';

const MINUTE_MS = 60_000;
/** A stopped step may clean up for this long before it is killed. */
const CLEAN_UP_MS = 10_000;
/** Such a process gets about a tenth of a core that another one wants. */
const BACKGROUND_NICENESS = 10;
/** Enough for the summary that jest prints at the end, whatever follows it. */
const TAIL_LENGTH = 64 * 1024;
/** Printed by `progress-reporter.mjs`. These lines are repeated at the end, because long logs are cut. */
const FAILED_TEST = /^failed: .*$/gm;

/**
 * Prints the output of each step, its result and its duration, then all durations, and as the last line the sum of the
 * tests. A step that runs no tests counts as one.
 *
 * Steps run one after the other. Background steps form a second queue, which starts when its first step is reached.
 * They get the processor time that the others leave, and their output is printed when they end.
 *
 * @param steps `{ name, command, limitMs, isBackground }`
 * @returns whether everything passed.
 */
export async function runSteps(steps, cwd) {
  const startMs = Date.now();
  const results = [];
  const run = async (step) => {
    const result = await runStep(step, cwd);
    results.push({ ...step, ...result });
    const outcome = result.isSuccess ? 'ok' : `FAILED (${result.reason})`;
    const soFar = `${results.filter(({ isSuccess }) => !isSuccess).length} of ${results.length} steps have failed`;
    console.log(
      `--- ${step.name}: ${outcome} in ${duration(result.durationMs)}; after ${duration(Date.now() - startMs)}, ${soFar}`,
    );
  };
  let background = Promise.resolve();
  for (const step of steps) {
    if (step.isBackground) {
      background = background.then(() => run(step));
    } else {
      await run(step);
    }
  }
  await background;
  return printSummary(results, Date.now() - startMs);
}

function printSummary(results, totalMs) {
  const sum = { passed: 0, failed: 0, skipped: 0 };
  console.log('');
  for (const result of results) {
    const { passed, failed, skipped } = countsOf(result);
    sum.passed += passed;
    sum.failed += failed;
    sum.skipped += skipped;
    const name = result.isBackground ? `${result.name} (in the background)` : result.name;
    console.log(`${result.isSuccess ? 'ok    ' : 'FAILED'} ${duration(result.durationMs).padStart(12)}  ${name}`);
    for (const line of result.tail.match(FAILED_TEST) ?? []) {
      console.log(`    ${line}`);
    }
  }
  console.log(`${duration(totalMs).padStart(19)}  in all\n`);
  console.log(`${sum.passed} passed, ${sum.failed} failed${sum.skipped === 0 ? '' : `, ${sum.skipped} skipped`}`);
  return sum.failed === 0 && sum.passed > 0;
}

async function runStep({ name, command, limitMs, isBackground }, cwd) {
  const heldBack = [];
  const print = (target, text) => (isBackground ? heldBack.push(Buffer.from(text)) : target.write(text));
  print(process.stdout, `--- ${name}: ${command.join(' ')}\n`);
  const folder = mkdtempSync(join(tmpdir(), 'aeron-ci-'));
  const runningTests = join(folder, 'running-tests.json');
  const startMs = Date.now();
  const child = spawn(command[0], command.slice(1), {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, AERON_CI_RUNNING_TESTS: runningTests },
    detached: true, // a process group of its own, which can be stopped as a whole
  });
  if (isBackground && child.pid !== undefined) {
    lowerPriority(child.pid);
  }
  let tail = '';
  for (const [source, target] of [
    [child.stdout, process.stdout],
    [child.stderr, process.stderr],
  ]) {
    source.on('data', (chunk) => {
      print(target, chunk);
      tail = (tail + chunk).slice(-TAIL_LENGTH);
    });
  }
  let isStopped = false;
  const limit = setTimeout(() => {
    isStopped = true;
    console.log(`--- ${name}: stopped after ${duration(limitMs)}, while it was running:`);
    console.log(describeActivity(runningTests, tail));
    signalGroup(child.pid, 'SIGTERM');
  }, limitMs);
  const kill = setTimeout(() => signalGroup(child.pid, 'SIGKILL'), limitMs + CLEAN_UP_MS);
  const status = await new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('close', (code, signal) => resolve(code ?? signal));
  });
  clearTimeout(limit);
  clearTimeout(kill);
  rmSync(folder, { recursive: true, force: true });
  process.stdout.write(Buffer.concat(heldBack));
  return {
    isSuccess: status === 0 && !isStopped,
    reason: isStopped ? 'time limit' : `status ${status}`,
    durationMs: Date.now() - startMs,
    tail,
  };
}

/**
 * @param runningTests file that `progress-reporter.mjs` writes.
 * @returns the running tests, or the last line of `output` for a step without tests.
 */
export function describeActivity(runningTests, output) {
  const tests = existsSync(runningTests) ? JSON.parse(readFileSync(runningTests, 'utf8')) : [];
  if (tests.length === 0) {
    return `    ${output.trimEnd().split('\n').at(-1)}`;
  }
  return tests
    .map(({ path, test, startedMs }) => `    ${path} › ${test || 'start-up'} (for ${duration(Date.now() - startedMs)})`)
    .join('\n');
}

function lowerPriority(pid) {
  setPriority(pid, BACKGROUND_NICENESS);
  // Linux first divides the time among sessions, and each step is one.
  try {
    writeFileSync(`/proc/${pid}/autogroup`, String(BACKGROUND_NICENESS));
  } catch (error) {
    if (error.code !== 'ENOENT') {
      console.log(`a background step keeps the priority of its session: ${error.message}`);
    }
  }
}

function signalGroup(pid, signal) {
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if (error.code !== 'ESRCH') {
      throw error;
    }
  }
}

/** From the last summary line of jest; without one, the step itself counts. */
function countsOf({ isSuccess, tail }) {
  const summary = [...tail.matchAll(/^Tests:\s+(.*)$/gm)].at(-1)?.[1];
  if (summary === undefined) {
    return { passed: isSuccess ? 1 : 0, failed: isSuccess ? 0 : 1, skipped: 0 };
  }
  const count = (word) => Number(new RegExp(`(\\d+) ${word}`).exec(summary)?.[1] ?? 0);
  // A test file that doesn't load fails the step without a failed test.
  const failed = isSuccess ? 0 : Math.max(1, count('failed'));
  return { passed: count('passed'), failed, skipped: count('skipped') };
}

function duration(durationMs) {
  const seconds = Math.round(durationMs / 1000);
  return durationMs < MINUTE_MS ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}
