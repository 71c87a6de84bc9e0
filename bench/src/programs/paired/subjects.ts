// SPDX-License-Identifier: Apache-2.0
/** The workloads of `--paired` for subjects over UDP. This process publishes to 1,000 subjects. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ours } from '../../contenders/contender.ts';
import { namedValue } from '../../contenders/program.ts';
import type { System } from '../../paired/workloads.ts';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import { freeEndpoint } from '../everyday/our-jobs.ts';
import { sendSlice } from './messages.ts';
import type { RunSlice } from './requests.ts';
import { sharedTimeUs, subjectSystem, TIME_OFFSET } from './subject-systems.ts';

const SUBJECTS = Array.from({ length: 1000 }, (_, index) => `match.${index}.state`);
const SUBSCRIBER_COUNT = 4;

/** The publisher has one driver, and the subscribers share another. */
async function start(environment: JobEnvironment, system: System) {
  const endpoint = await freeEndpoint();
  const isNats = system === 'nats';
  const [near = '', far = ''] = isNats ? [] : ['near', 'far'].map((name) => environment.startDriver(name));
  if (isNats) {
    const [host = '', port = ''] = endpoint.split(':');
    environment.start({ command: 'nats-server', args: ['-a', host, '-p', port], endsBySignal: true });
  }
  const publish = await subjectSystem(system).publisher({ endpoint, aeronDirectoryName: near });
  return { endpoint, far, publish };
}

/** Four subscribers get every message. With a rate, this measures the time from the call to the delivery. */
export async function subjects(environment: JobEnvironment, system: System, isTimed: boolean): Promise<RunSlice> {
  const { endpoint, far, publish } = await start(environment, system);
  const command = ours.program(
    'paired-subscriber',
    { system, endpoint, directory: far || '-', timed: `${isTimed}` },
    {},
  );
  const readers = Array.from({ length: SUBSCRIBER_COUNT }, () => environment.start({ ...command, endsBySignal: true }));
  await Promise.all(readers.map((reader) => reader.ask('start')));
  return async (slice) => {
    const perSecond = slice.load !== undefined && 'perSecond' in slice.load ? slice.load.perSecond : 0;
    const startMs = performance.now();
    let index = 0;
    const send = (message: Buffer) => publish(SUBJECTS[index++ % SUBJECTS.length] as string, message);
    const sendWhenDue = async (message: Buffer): Promise<void> => {
      while (performance.now() < startMs + (1000 * index) / perSecond) {
        await sleep(1);
      }
      message.writeDoubleLE(sharedTimeUs(), TIME_OFFSET);
      await send(message);
    };
    const { result, cpuMs, elapsedMs } = await environment.time(() =>
      Promise.all([sendSlice(isTimed ? sendWhenDue : send, slice), ...readers.map((reader) => reader.ask(slice))]),
    );
    const [{ count }, ...received] = result;
    const mean = (name: string): number =>
      received.reduce((sum, each) => sum + namedValue(each, name), 0) / SUBSCRIBER_COUNT;
    const deliveryCount = count * SUBSCRIBER_COUNT;
    return {
      ...(isTimed
        ? { p50Us: mean('p50Us'), p99Us: mean('p99Us') }
        : { messagesPerSecond: (1000 * deliveryCount) / elapsedMs }),
      cpuUs: (1000 * cpuMs) / deliveryCount,
      memoryMiB: environment.total('proportionalBytes') / 2 ** 20,
    };
  };
}

/** Each call subscribes to a subject, waits for the confirmation, and unsubscribes. */
export async function subscribing(
  environment: JobEnvironment,
  system: System,
): Promise<(message: Buffer) => Promise<void>> {
  const { endpoint, far } = await start(environment, system);
  const subscribe = await subjectSystem(system).subscriber({ endpoint, aeronDirectoryName: far });
  return async (message) => {
    (await subscribe(SUBJECTS[message.readUInt32LE() % SUBJECTS.length] as string)).close();
  };
}
