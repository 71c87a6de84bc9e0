// SPDX-License-Identifier: Apache-2.0
/** For tests with real time whose subject is not a timeout. A pause of a busy machine must not end their clients or streams. */

export const LONG_TIMEOUT_MS = 120_000;

export const LONG_TIMEOUTS: Readonly<Record<string, string>> = {
  'aeron.driver.timeout': String(LONG_TIMEOUT_MS),
  'aeron.client.liveness.timeout': '600s',
  'aeron.publication.unblock.timeout': '700s',
  'aeron.publication.connection.timeout': '120s',
  // An image that has missed the end of its stream stays for this time, and a test may wait for it.
  'aeron.image.liveness.timeout': '40s',
  'aeron.archive.connect.timeout': '120s',
  'aeron.archive.message.timeout': '120s',
};

/** Makes them the defaults of this test file and of the processes that it starts. tools/jest/environment.cjs removes them after the file. */
export function useLongTimeouts(): void {
  jest.setTimeout(10 * 60_000);
  for (const [property, value] of Object.entries(LONG_TIMEOUTS)) {
    process.env[property.toUpperCase().replaceAll('.', '_')] = value;
  }
}
