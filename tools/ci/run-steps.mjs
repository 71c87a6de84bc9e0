// SPDX-License-Identifier: Apache-2.0
/** Runs the steps of CI and adds up the results. Plain JavaScript: it runs before anything is installed. */
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';

const MINUTE_MS = 60_000;
/** A stopped step may clean up for this long before it is killed. */
const CLEAN_UP_MS = 10_000;
/** Such a process gets about a tenth of a core that another one wants. */
const BACKGROUND_NICENESS = 10;
/** Enough for the summary that jest prints at the end, whatever follows it. */
const TAIL_LENGTH = 64 * 1024;
/** Printed by `progress-reporter.mjs`. These lines are repeated at the end, because long logs are truncated. */
const FAILED_TEST = /^failed: .*$/gm;

/** The process groups of the running steps. */
const runningPids = new Set();

/**
 * Prints the output of each step, its result and its duration, then all durations, and as the last line the sum of the
 * tests. A step that runs no tests counts as one.
 *
 * Steps run one after the other. Background steps form a second queue, which starts when its first step is reached.
 * They get the CPU time that the others leave, and their output is printed when they end.
 *
 * @param steps `{ name, command, limitMs, isBackground }`
 * @param logDirectory gets a file with the output of each step.
 * @param journal if there is one, it stores the results, and a step that has passed according to it does not run again.
 * @returns whether everything passed.
 */
export async function runSteps(steps, { cwd, logDirectory, journal }) {
  const startMs = Date.now();
  const results = [];
  mkdirSync(logDirectory, { recursive: true });
  stopStepsOnSignals();
  const run = async (step) => {
    const attempts = journal?.attemptsOf(step.name) ?? [];
    const earlierFailureCount = attempts.filter(({ isSuccess }) => !isSuccess).length;
    if (attempts.at(-1)?.isSuccess) {
      results.push({ ...step, ...attempts.at(-1), earlierFailureCount, isFromJournal: true });
      console.log(`--- ${step.name}: has already passed at this commit`);
      return;
    }
    const logName = attempts.length === 0 ? `${step.name}.log` : `${step.name}-attempt-${attempts.length + 1}.log`;
    const ended = await runStep(step, cwd, join(logDirectory, logName));
    const result = journal?.store(ended) ?? ended;
    results.push({ ...step, ...result, earlierFailureCount });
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

/** A step has its own process group, so Ctrl-C does not reach it. */
function stopStepsOnSignals() {
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) {
    process.once(signal, () => {
      for (const pid of runningPids) {
        signalGroup(pid, 'SIGTERM');
      }
      process.exit(128 + constants.signals[signal]);
    });
  }
}

function printSummary(results, totalMs) {
  const sum = { passed: 0, failed: 0, skipped: 0 };
  console.log('');
  for (const result of results) {
    const { counts, durationMs, failedTests, isSuccess } = result;
    sum.passed += counts.passed;
    // A test file that doesn't load fails the step without a failed test.
    sum.failed += isSuccess ? 0 : Math.max(1, counts.failed);
    sum.skipped += counts.skipped;
    console.log(`${isSuccess ? 'ok    ' : 'FAILED'} ${duration(durationMs).padStart(12)}  ${labelOf(result)}`);
    for (const line of failedTests) {
      console.log(`    ${line}`);
    }
  }
  console.log(`${duration(totalMs).padStart(19)}  in all\n`);
  console.log(`${sum.passed} passed, ${sum.failed} failed${sum.skipped === 0 ? '' : `, ${sum.skipped} skipped`}`);
  return sum.failed === 0 && sum.passed > 0;
}

function labelOf({ earlierFailureCount, isBackground, isFromJournal, name }) {
  const notes = [
    isBackground && 'in the background',
    isFromJournal && 'in an earlier run',
    earlierFailureCount > 0 && `earlier failures at this commit: ${earlierFailureCount}`,
  ].filter(Boolean);
  return notes.length === 0 ? name : `${name} (${notes.join('; ')})`;
}

async function runStep({ name, command, limitMs, isBackground }, cwd, logPath) {
  writeFileSync(logPath, '');
  const print = (target, text) => {
    appendFileSync(logPath, text);
    if (!isBackground) {
      target.write(text);
    }
  };
  print(process.stdout, `--- ${name}: ${command.join(' ')}\n`);
  const directory = mkdtempSync(join(tmpdir(), 'aeron-ci-'));
  const runningTests = join(directory, 'running-tests.json');
  const startMs = Date.now();
  const child = spawn(command[0], command.slice(1), {
    cwd,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, AERON_CI_RUNNING_TESTS: runningTests },
    detached: true, // a separate process group, which can be stopped as a whole
  });
  child.once('spawn', () => {
    runningPids.add(child.pid);
    if (isBackground) {
      lowerPriority(child.pid);
    }
  });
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
  runningPids.delete(child.pid);
  clearTimeout(limit);
  clearTimeout(kill);
  rmSync(directory, { recursive: true, force: true });
  if (isBackground) {
    process.stdout.write(readFileSync(logPath));
  }
  const counts = countsOf(status === 0 && !isStopped, tail);
  const reason = isStopped ? 'time limit' : failureOf(status, counts);
  const failedTests = tail.match(FAILED_TEST) ?? [];
  return { name, isSuccess: reason === undefined, reason, durationMs: Date.now() - startMs, counts, failedTests };
}

function failureOf(status, { passed }) {
  if (status !== 0) {
    return `status ${status}`;
  }
  return passed === 0 ? 'all of its tests were skipped' : undefined;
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
function countsOf(isSuccess, tail) {
  const summary = [...tail.matchAll(/^Tests:\s+(.*)$/gm)].at(-1)?.[1];
  if (summary === undefined) {
    return { passed: isSuccess ? 1 : 0, failed: isSuccess ? 0 : 1, skipped: 0 };
  }
  const count = (word) => Number(new RegExp(`(\\d+) ${word}`).exec(summary)?.[1] ?? 0);
  return { passed: count('passed'), failed: count('failed'), skipped: count('skipped') };
}

function duration(durationMs) {
  const seconds = Math.round(durationMs / 1000);
  return durationMs < MINUTE_MS ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}
