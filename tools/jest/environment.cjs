// SPDX-License-Identifier: Apache-2.0
/**
 * Runs a test file in the realm of its worker, as the product runs in an application, and not in its own sandbox
 * (docs/internals/testing.md#tiers). Only then can test files share modules: see runtime.cjs.
 */
const { readFileSync } = require('node:fs');

/** These change what other files would share. */
const NEEDS_SANDBOX = /\bjest\.(mock|isolateModules|useFakeTimers)\(/;

class SharedEnvironment {
  global = globalThis;
  isShared = true;
  /** Jest or a test may replace these. */
  #before = { console, exit: process.exit, variables: { ...process.env } };

  constructor({ projectConfig }) {
    // With this variable, each start of Node first reads all certificates, which takes three times as long as the rest
    // of its start.
    if (!projectConfig.testEnvironmentOptions.usesRegistry) {
      delete process.env['NODE_EXTRA_CA_CERTS'];
    }
  }

  getVmContext() {
    return globalThis;
  }

  handleTestEvent({ name }, { rootDescribeBlock }) {
    if (name === 'run_start' && ['quick', 'slow'].includes(this.#before.variables['AERON_TEST_TIER'])) {
      removeWeeklyTests(rootDescribeBlock);
    }
  }

  async setup() {
    // The realm exists already.
  }

  async teardown() {
    const { console, exit, variables } = this.#before;
    globalThis.console = console;
    process.exit = exit;
    for (const name of Object.keys(process.env)) {
      if (!(name in variables)) {
        delete process.env[name];
      }
    }
    Object.assign(process.env, variables);
  }
}

/** They are removed and not skipped, so that a skipped test still means that the machine is missing something. */
function removeWeeklyTests(block) {
  block.children = block.children.filter(
    (child) => !child.name.endsWith(' @weekly') && (child.type === 'test' || removeWeeklyTests(child).length > 0),
  );
  return block.children;
}

/** Jest calls this with `new`. It measures coverage only in its own sandbox. */
module.exports = function Environment(config, context) {
  return config.globalConfig.collectCoverage || NEEDS_SANDBOX.test(readFileSync(context.testPath, 'utf8'))
    ? new (require('jest-environment-node').TestEnvironment)(config, context)
    : new SharedEnvironment(config);
};
