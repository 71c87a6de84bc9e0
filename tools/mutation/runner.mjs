// SPDX-License-Identifier: Apache-2.0
/** The plugin by which Stryker runs `suite.mjs`. Stryker loads it in a child process, in a copy of the sources. */
import { INSTRUMENTER_CONSTANTS } from '@stryker-mutator/api/core';
import { commonTokens, declareClassPlugin, PluginKind } from '@stryker-mutator/api/plugin';
import { DryRunStatus, MutantRunStatus, TestStatus } from '@stryker-mutator/api/test-runner';
import { compileSuite, firstFailureOf } from './suite.mjs';

class BundleRunner {
  static inject = [commonTokens.options];
  #group;
  /** The instrumented code reads the active mutant here, and records what each test covers. */
  #shared = {};
  #load;
  #tests;

  constructor({ group }) {
    this.#group = group;
  }

  capabilities() {
    return { reloadEnvironment: true };
  }

  async init() {
    globalThis[INSTRUMENTER_CONSTANTS.NAMESPACE] = this.#shared;
    this.#load = await compileSuite(this.#group);
    this.#tests = this.#load().tests;
  }

  async dryRun() {
    const tests = [];
    for (const test of this.#tests) {
      const { id, name } = test;
      const startMs = performance.now();
      this.#shared.currentTestId = id;
      const failure = await firstFailureOf([test]);
      const status = failure === undefined ? TestStatus.Success : TestStatus.Failed;
      tests.push({ id, name, status, failureMessage: failure?.message, timeSpentMs: performance.now() - startMs });
    }
    this.#shared.currentTestId = undefined;
    return { status: DryRunStatus.Complete, tests, mutantCoverage: this.#shared.mutantCoverage };
  }

  async mutantRun({ activeMutant, hitLimit, mutantActivation, testFilter }) {
    let tests = this.#tests;
    // The instrumented code throws at the limit, which ends an endless loop long before the timeout.
    Object.assign(this.#shared, { activeMutant: activeMutant.id, hitCount: 0, hitLimit });
    if (mutantActivation === 'static') {
      try {
        tests = this.#load().tests;
      } catch (error) {
        return { status: MutantRunStatus.Killed, killedBy: [], failureMessage: String(error), nrOfTests: 0 };
      }
    }
    const chosen = tests.filter(({ id }) => testFilter?.includes(id) ?? true);
    const failure = await firstFailureOf(chosen);
    const nrOfTests = chosen.length;
    return failure === undefined
      ? { status: MutantRunStatus.Survived, nrOfTests }
      : { status: MutantRunStatus.Killed, killedBy: [failure.id], failureMessage: failure.message, nrOfTests };
  }
}

export const strykerPlugins = [declareClassPlugin(PluginKind.TestRunner, 'bundle', BundleRunner)];
