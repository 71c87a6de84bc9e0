// SPDX-License-Identifier: Apache-2.0
/** Reports broken invariants. */

export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
}

/** @throws InvariantViolation unless the condition holds. `details` is called only then. */
export function expectThat(condition: boolean, details: () => string): asserts condition {
  if (!condition) {
    throw new InvariantViolation(details());
  }
}

/** @throws InvariantViolation */
export function violated(details: string): never {
  throw new InvariantViolation(details);
}
