// SPDX-License-Identifier: Apache-2.0
/**
 * The results of unit tests and simulations do not depend on real time. Their timeout only stops a test that hangs,
 * however busy the machine is.
 */
jest.setTimeout(10 * 60_000);
