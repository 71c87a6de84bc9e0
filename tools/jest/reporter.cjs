// SPDX-License-Identifier: Apache-2.0
/** Makes a run easier to read. It must come before jest's default reporter. */

/** As tests/support/skips.ts puts it into a title. */
const REASON = /\[skipped: (.*?)\] /s;

module.exports = class Reporter {
  #skipCounts = new Map();

  onTestFileResult(_, { console: printed = [], failureMessage, testResults }) {
    // Jest adds a stack trace to each printed line, so a warning about the machine would look like a failure.
    for (const entry of failureMessage ? [] : printed) {
      entry.origin = '';
    }
    for (const { fullName } of testResults) {
      const reason = REASON.exec(fullName)?.[1];
      if (reason !== undefined) {
        this.#skipCounts.set(reason, (this.#skipCounts.get(reason) ?? 0) + 1);
      }
    }
  }

  onRunComplete() {
    for (const [reason, count] of this.#skipCounts) {
      console.error(`${count} skipped: ${reason}`);
    }
  }
};
