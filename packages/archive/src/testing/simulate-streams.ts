// SPDX-License-Identifier: Apache-2.0
/** Runs a test against the real media driver, archive and client, on a simulated machine. */
import type { Aeron } from '@aeron/client';
import { checkArgument, checkOptions, type Duration, Expect, toMilliseconds } from '@aeron/core/internal';
import { invokeWithSyncLimit, PolledAgent, Timeline, testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { ArchiveClient } from '../client/archive-client.ts';
import { Archive } from '../server/archive.ts';

const HOST = 'localhost';
const DEFAULT_TIME_LIMIT_MS = 60_000;
const PROPERTIES = {
  'aeron.dir': '/dev/shm/aeron',
  'aeron.counters.buffer.length': '1m',
  'aeron.archive.dir': '/data/archive',
  'aeron.archive.control.channel.enabled': 'false',
};

/** The options of {@link simulateStreams}. */
export interface StreamSimulationOptions {
  /** Settings for the driver, the archive and the client, by their property names. */
  readonly properties?: Readonly<Record<string, string>>;
  /** Virtual time after which the test fails. Default one minute. */
  readonly timeLimitMs?: Duration;
}

/** What a test gets. It needs to close nothing. */
export interface SimulatedStreams {
  readonly aeron: Aeron;
  readonly archive: ArchiveClient;
  /** The virtual date, which recording times use. `Date.now()` stays real. */
  now(): Date;
  /**
   * Lets virtual time pass.
   *
   * @throws `INVALID_ARGUMENT` if the duration is invalid.
   */
  advance(durationMs: Duration): Promise<void>;
}

/**
 * Runs a test without processes, threads, sockets or files. Virtual time passes whenever the test waits, so the test
 * must wait only for its arguments, and not for real timers or I/O.
 *
 * @returns the result of `test`.
 * @throws the error of `test`, or the first error that the driver, the archive or the client reports.
 */
export async function simulateStreams<Result>(
  test: (streams: SimulatedStreams) => Promise<Result>,
  options: StreamSimulationOptions = {},
): Promise<Result> {
  checkArgument('test', test, Expect.function);
  checkOptions('options', options, { properties: Expect.record, timeLimitMs: Expect.timeout });
  const timeline = new Timeline(1, 1, undefined);
  const result = launch(timeline, { ...PROPERTIES, ...options.properties }).then(test);
  await timeline.run(result, toMilliseconds('timeLimitMs', options.timeLimitMs ?? DEFAULT_TIME_LIMIT_MS));
  return await result;
}

async function launch(timeline: Timeline, properties: Readonly<Record<string, string>>): Promise<SimulatedStreams> {
  const newProcess = () => ({
    platform: timeline.world.platform(HOST),
    properties,
    logger: testLogger(),
    errorHandler: (error: Error) => timeline.fail(error),
  });
  for (const server of [MediaDriver, Archive]) {
    const { invoker } = await server.launch({ ...newProcess(), threadingMode: 'INVOKER' });
    const work = (): number => invokeWithSyncLimit(invoker);
    timeline.polledAgents.add(new PolledAgent({ work, activityCount: () => timeline.nowMs }));
  }
  const archive = await ArchiveClient.connect(newProcess());
  const advance = async (durationMs: Duration): Promise<void> => {
    checkArgument('durationMs', durationMs, Expect.duration);
    const endMs = timeline.nowMs + toMilliseconds('durationMs', durationMs);
    await timeline.when(() => timeline.nowMs >= endMs);
  };
  return { aeron: archive.aeron, archive, advance, now: () => new Date(archive.config.platform.clock.epochMs()) };
}
