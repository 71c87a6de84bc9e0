// SPDX-License-Identifier: Apache-2.0
import { LogTerms } from '@aeron/cluster/consensus/log-terms';

/** Sabotage until mocks are restored: a new term replaces an empty one. The rules once had this fault. */
export function removeEmptyTerms(): void {
  const { add } = LogTerms.prototype;
  jest.spyOn(LogTerms.prototype, 'add').mockImplementation(function (this: LogTerms, term) {
    if (this.lastTermId >= 0 && this.lastTermBasePosition === term.termBaseLogPosition) {
      this.removeAfter(this.lastTermId - 1);
    }
    add.call(this, term);
  });
}
