// SPDX-License-Identifier: Apache-2.0
/**
 * Jest reporter for CI. Keeps a list of the running tests in the file AERON_CI_RUNNING_TESTS, so that CI can report
 * what a step was doing when it is stopped, and prints the slowest test files and the failed tests at the end.
 */
import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

const SLOWEST_COUNT = 10;
const FAILURE_LENGTH = 400;

export default class ProgressReporter {
  #file = process.env['AERON_CI_RUNNING_TESTS'];
  #running = new Map();
  #durations = [];
  #failures = [];

  onTestFileStart({ path }) {
    this.#update(path, '');
  }

  onTestCaseStart({ path }, { ancestorTitles, title }) {
    this.#update(path, [...ancestorTitles, title].join(' › '));
  }

  onTestFileResult({ path }, { perfStats, failureMessage }) {
    if (failureMessage) {
      const text = stripVTControlCharacters(failureMessage).replaceAll(/\s+/g, ' ');
      this.#failures.push(`failed: ${relative(process.cwd(), path)}${text.slice(0, FAILURE_LENGTH)}`);
    }
    this.#durations.push({ path, durationMs: perfStats.end - perfStats.start });
    this.#running.delete(path);
    this.#write();
  }

  onRunComplete() {
    const slowest = this.#durations.sort((a, b) => b.durationMs - a.durationMs).slice(0, SLOWEST_COUNT);
    console.log('\nSlowest test files:');
    for (const { path, durationMs } of slowest) {
      console.log(`${(durationMs / 1000).toFixed(1).padStart(7)} s  ${relative(process.cwd(), path)}`);
    }
    console.log(this.#failures.join('\n'));
  }

  #update(path, test) {
    this.#running.set(path, { test, startedMs: Date.now() });
    this.#write();
  }

  #write() {
    if (this.#file !== undefined) {
      const tests = [...this.#running].map(([path, test]) => ({ path: relative(process.cwd(), path), ...test }));
      writeFileSync(this.#file, JSON.stringify(tests));
    }
  }
}
