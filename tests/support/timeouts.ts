// SPDX-License-Identifier: Apache-2.0
/**
 * The liveness timeouts of all tests that run in real time (docs/internals/testing.md#repository-checks). A pause of a
 * busy machine must not end a client, a stream or a term, so the long timeouts apply unless a test asks for others.
 * tools/tidy rejects such a timeout in any other file of these tests.
 */

type Properties = Readonly<Record<string, string>>;

export const LONG_TIMEOUT_MS = 120_000;

/**
 * tools/jest/long-timeouts.ts makes them the defaults of each test file. Java processes get them as
 * properties.
 */
export const LONG_TIMEOUTS: Properties = {
  'aeron.driver.timeout': String(LONG_TIMEOUT_MS),
  'aeron.client.liveness.timeout': '600s',
  'aeron.publication.unblock.timeout': '700s',
  'aeron.publication.connection.timeout': '120s',
  // An image that has missed the end of its stream stays for this time, and a test may wait for it.
  'aeron.image.liveness.timeout': '40s',
  'aeron.flow.control.receiver.timeout': '40s',
  'aeron.archive.connect.timeout': '120s',
  'aeron.archive.message.timeout': '120s',
  'aeron.cluster.session.timeout': '120s',
  'aeron.cluster.message.timeout': '120s',
};

/**
 * For a cluster whose leader does not fail. They are no defaults, because a heartbeat timeout that is set switches off
 * the timeout that adapts itself (docs/internals/consensus.md#elections).
 */
export const LONG_LEADER_TIMEOUTS: Properties = {
  'aeron.cluster.leader.heartbeat.timeout': '30s',
  'aeron.cluster.startup.canvass.timeout': '60s',
  'aeron.cluster.leadership.transfer.timeout': '30s',
};

/** For a test in which no image may end, on any machine. */
export const LONG_IMAGE_TIMEOUT: Properties = { 'aeron.image.liveness.timeout': '600s' };

/** How long a test waits for one of the short timeouts. */
export const SHORT_TIMEOUT_MS = 3000;
export const SHORT_UNBLOCK_TIMEOUT_MS = 3500;

/** For a test whose subject is a timeout. It takes only the row of what it waits for. */
export const SHORT_TIMEOUTS = {
  /** A driver times out an inactive client, and unblocks its claims. */
  client: {
    'aeron.client.liveness.timeout': `${SHORT_TIMEOUT_MS}ms`,
    'aeron.publication.unblock.timeout': `${SHORT_UNBLOCK_TIMEOUT_MS}ms`,
  },
  /** A client or a new driver times out an inactive driver. */
  driver: { 'aeron.driver.timeout': String(SHORT_TIMEOUT_MS) },
  /** A receiver times out an inactive sender. */
  sender: { 'aeron.image.liveness.timeout': '2s' },
  /** A sender times out an inactive receiver. */
  receiver: { 'aeron.publication.connection.timeout': '2s', 'aeron.flow.control.receiver.timeout': '2s' },
  /** A follower times out an unreachable leader. */
  leader: { 'aeron.cluster.leader.heartbeat.timeout': '5s', 'aeron.cluster.startup.canvass.timeout': '10s' },
  /** A leader times out an inactive client. */
  session: { 'aeron.cluster.session.timeout': '5s' },
} as const satisfies Record<string, Properties>;

/**
 * Makes these the defaults of this test file and of the processes that it starts. tools/jest/environment.cjs removes
 * them after the file.
 */
export function useTimeouts(...rows: readonly Properties[]): void {
  Object.assign(process.env, ...rows.map(environmentOf));
}

/** For a test file whose subject is what the product does with its own defaults. */
export function useShippedTimeouts(): void {
  for (const variable of Object.keys(environmentOf(LONG_TIMEOUTS))) {
    delete process.env[variable];
  }
}

/**
 * Settings as environment variables. The option `properties` can't replace a long timeout, because the environment
 * overrides it.
 */
export function environmentOf(properties: Properties): Properties {
  const variables = Object.entries(properties).map(([name, value]) => [name.toUpperCase().replaceAll('.', '_'), value]);
  return Object.fromEntries(variables);
}
