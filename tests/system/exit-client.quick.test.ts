// SPDX-License-Identifier: Apache-2.0
/**
 * Applications that exit without closing their client. The driver's liveness timeout is longer than these tests may
 * take, so a subscriber can only disappear because its client announced it, or because the driver has noticed the exit
 * of its thread.
 */
import { Child } from '../support/child.ts';
import { Loopback, type LoopbackNode } from '../support/loopback.ts';
import { describeUnless, itUnless, NOT_LINUX, NOT_POSIX } from '../support/skips.ts';
import { until } from '../support/until.ts';

jest.setTimeout(10 * 60_000);

const CHANNEL = 'aeron:ipc';

let loopback: Loopback;
let node: LoopbackNode;

beforeAll(async () => {
  loopback = new Loopback();
  node = await loopback.node();
});

afterAll(() => loopback.close());

/** Starts a program that subscribes, prints a line, and executes `end` when its standard input closes. */
function startSubscriber(streamId: number, end: string): Child {
  const subscribe = `
    const { Aeron } = await import('@aeron/client');
    const aeron = await Aeron.connect({ aeronDirectoryName: ${JSON.stringify(node.driver.aeronDirectoryName)} });
    await aeron.addSubscription('${CHANNEL}', ${streamId});`;
  const program = `
    const subscribe = ${JSON.stringify(subscribe)};
    const { Worker } = await import('node:worker_threads');
    const ready = () => console.log('ready');
    const ended = new Promise((resolve) => process.stdin.once('end', resolve).resume());
    ${end}`;
  return new Child('-e', [program], { execArgv: ['--input-type=module'], cwd: __dirname, stderr: 'ignore' });
}

async function expectDisconnect(name: string, end: string): Promise<void> {
  const streamId = name.length;
  const publication = await node.aeron.addPublication(CHANNEL, streamId);
  const child = startSubscriber(streamId, end);
  await child.untilPrinted(/ready/);
  await until(() => publication.isConnected, 'the subscriber');
  child.process.stdin?.end();
  await until(() => !publication.isConnected, 'the end of the subscriber');
  child.signal('SIGKILL');
  publication.close();
}

describeUnless(NOT_POSIX)('a subscriber disconnects immediately when its process exits', () => {
  it.each([
    ['by process.exit', `await eval(\`(async () => {\${subscribe}})()\`); ready(); await ended; process.exit(0);`],
    [
      'by an exception',
      `await eval(\`(async () => {\${subscribe}})()\`); ready(); await ended; throw new Error('a bug');`,
    ],
    [
      'in a worker thread that exits',
      `const code = \`(async () => {\${subscribe}
          const { parentPort } = await import('node:worker_threads');
          parentPort.once('message', () => process.exit(0));
          parentPort.postMessage('ready'); })()\`;
       const worker = new Worker(code, { eval: true });
       worker.once('message', ready);
       await ended;
       worker.postMessage('exit');
       setInterval(() => {}, 1000);`,
    ],
    [
      'by kill -9',
      `await eval(\`(async () => {\${subscribe}})()\`); ready(); await ended; process.kill(process.pid, 'SIGKILL');`,
    ],
  ])('%s', expectDisconnect);

  // Elsewhere, a driver can't see the threads of another process, and waits for the liveness timeout.
  itUnless(NOT_LINUX)('in a worker thread that is terminated', () =>
    expectDisconnect(
      'terminated',
      `const code = \`(async () => {\${subscribe}
          const { parentPort } = await import('node:worker_threads');
          setInterval(() => {}, 1000); // an idle client does not keep its thread alive
          parentPort.postMessage('ready'); })()\`;
       const worker = new Worker(code, { eval: true });
       worker.once('message', ready);
       await ended;
       await worker.terminate();
       setInterval(() => {}, 1000);`,
    ),
  );
});
