// SPDX-License-Identifier: Apache-2.0
/**
 * The jobs of an event pipeline with 256-byte messages, on topics, on JetStream or on the floor. It starts its own
 * servers.
 */
import { serve } from '@aeron/topics';
import { median } from '../report/samples.ts';
import { integer, text } from './arguments.ts';
import { JobEnvironment } from './everyday/job-environment.ts';
import { timePacedCalls } from './tail/paced-calls.ts';
import { type Log, PEERS, startBareLog, startJetStream, startOurs } from './topics/logs.ts';
import { BACKLOG_COUNT, IN_FLIGHT, MESSAGE_LENGTH, message, publishWhile, rateOf } from './topics/throughput.ts';

const PACED_PER_SECOND = 2000;
const SYSTEMS = { ours: startOurs, nats: startJetStream, floor: startBareLog };

if (text('role') === 'member') {
  const member = await serve({ self: text('self'), members: PEERS, directory: text('data') });
  process.once('SIGTERM', member.close);
} else {
  const environment = new JobEnvironment();
  await environment.closeAfter(measure(environment));
}

async function measure(environment: JobEnvironment): Promise<void> {
  const windowMs = integer('windowMs');
  const open = await SYSTEMS[text('system') as keyof typeof SYSTEMS](environment);
  const [backlog, live] = [await open('backlog'), await open('live')];
  let left = BACKLOG_COUNT;
  await publishWhile(backlog, IN_FLIGHT, () => left-- > 0);
  const publishForAWindow = (): Promise<number> => {
    const endMs = performance.now() + windowMs;
    return publishWhile(live, IN_FLIGHT, () => performance.now() < endMs);
  };
  await publishForAWindow();
  const publish = await rateOf(0, publishForAWindow);
  const readBacklog = async (): Promise<number> => {
    let count = 0;
    await backlog.read('start', () => ++count < BACKLOG_COUNT);
    return count;
  };
  let consumerCount = 0;
  const workBacklog = (): Promise<number> => backlog.work(`w${consumerCount++}`).then(() => BACKLOG_COUNT);
  await rateOf(windowMs, readBacklog);
  const read = await rateOf(windowMs, readBacklog);
  await workBacklog();
  const work = await rateOf(windowMs, workBacklog);
  // Latency is measured last. In the first seconds V8's compiler takes a core, which would delay the calls.
  const single = await timeSingle(live, windowMs);
  const delivery = await timeDelivery(live, 3 * windowMs);
  console.log(JSON.stringify({ publish, read, work, single, delivery }));
}

/** @returns the median in µs. The first half warms up. */
async function timeSingle(log: Log, durationMs: number): Promise<number> {
  const timesMs: number[] = [];
  for (const endMs = performance.now() + 2 * durationMs; performance.now() < endMs;) {
    const startMs = performance.now();
    await log.publish(message);
    timesMs.push(performance.now() - startMs);
  }
  return 1000 * median(timesMs.slice(timesMs.length >> 1));
}

/** @returns the p99 in µs from when a publish was due until a reader has the message. */
async function timeDelivery(log: Log, durationMs: number): Promise<number> {
  const waiting = new Map<number, () => void>();
  let isReading = false;
  const reading = log.read('now', (received) => {
    isReading = true;
    waiting.get(Buffer.from(received.buffer, received.byteOffset).readUInt32LE())?.();
    return received.length > 4;
  });
  while (!isReading) {
    await log.publish(message);
  }
  const deliver = (sent: Buffer): Promise<unknown> =>
    new Promise<void>((resolve, reject) => {
      waiting.set(sent.readUInt32LE(), resolve);
      log.publish(sent).catch(reject);
    });
  const pace = { perSecond: PACED_PER_SECOND, length: MESSAGE_LENGTH, warmUpMs: durationMs / 3, durationMs };
  const timesMs = await timePacedCalls(deliver, pace);
  await Promise.all([log.publish(Buffer.alloc(4, 255)), reading]);
  return 1000 * percentileOf(timesMs, 0.99);
}

function percentileOf(values: Float64Array, share: number): number {
  return values.sort()[Math.floor(share * values.length)] as number;
}
