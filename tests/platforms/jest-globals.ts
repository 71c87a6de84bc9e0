// SPDX-License-Identifier: Apache-2.0
/**
 * What the conformance suites use of jest, on Node's own test runner. jest has native parts, which not every platform
 * loads.
 */
export { describe, it } from 'node:test';
export { expect } from 'expect';
